package laconic.report.metrics;

import java.util.List;
import laconic.experiment.trial.Trial;
import laconic.method.topology.Mixing;
import laconic.node.Stop;

/**
 * The static description of a run that meters and the live page need before the first report: name, method and size.
 *
 * @param name the experiment's name
 * @param method the method's name
 * @param n workers or peers
 * @param gossip whether they are peers
 * @param vectorBits bits of one uncompressed model or gradient on the wire; 0 where unknown
 * @param edges pairs i &lt; j of peers that meet, at most {@value #EDGES_MAX} of them; empty with a server
 * @param messagesPerTick vectors that all nodes together send in a round, averaged over a period, where many are reported at once;
 *     0 with a server
 * @param spectralGap of the mixing matrix; NaN with a server and where it was not computed
 * @param stop what ends it
 */
public record RunOutline(
        String name,
        String method,
        int n,
        boolean gossip,
        long vectorBits,
        List<int[]> edges,
        double messagesPerTick,
        double spectralGap,
        Stop stop) {

    private static final int EDGES_MAX = 4_000;
    private static final int SPECTRUM_N_MAX = 512;

    public static RunOutline unknown(int n, boolean gossip) {
        return new RunOutline("", "", n, gossip, 0, List.of(), 0, Double.NaN, Stop.after(Long.MAX_VALUE));
    }

    public static RunOutline of(Trial trial) {
        Mixing mixing = trial.mixing();
        double messages = trial.slices() == null ? 0 : 2.0 * trial.n();
        for (int i = 0; mixing != null && i < trial.n(); i++) {
            messages += mixing.neighboursPerTick(i);
        }
        return new RunOutline(
                trial.experiment().name(),
                trial.experiment().methodName(),
                trial.n(),
                mixing != null,
                trial.dimension() * trial.experiment().wire().bits(),
                mixing == null ? List.of() : mixing.edges().limit(EDGES_MAX).toList(),
                messages,
                mixing == null || trial.n() > SPECTRUM_N_MAX
                        ? Double.NaN
                        : mixing.mean().spectralGap(),
                trial.experiment().stop());
    }
}
