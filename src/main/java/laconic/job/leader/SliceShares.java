package laconic.job.leader;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import laconic.actor.rules.Roster;

/** Chooses which workers serve the model's slices: those that are there at the start. With a token they must have an open port, too. */
public final class SliceShares {

    /** The share of the fastest link. Finer shares would exceed the accuracy of a measurement of a few seconds. */
    private static final int MOST = 8;

    /** A link with this share of the fastest rate counts as equal, because the measurements of equal links differ as much. */
    private static final double ALIKE = 0.6;

    private SliceShares() {}

    /** The first machine serves the whole model. */
    static List<Integer> ofFirst(int workers) {
        return ofPresent(1, workers, workers);
    }

    /**
     * A machine's share goes to its first worker.
     *
     * @param rates of the machines' links, in the order of their workers; 0 for a machine that cannot be dialled
     */
    static List<Integer> of(List<Double> rates, int workers) {
        List<Double> hosts = rates.subList(0, Math.min(workers, rates.size()));
        double fastest = Collections.max(hosts);
        List<Integer> shares = new ArrayList<>();
        for (int machine = 0; machine < hosts.size(); machine++) {
            double share = hosts.get(machine) / fastest;
            shares.add(share >= ALIKE ? MOST : (int) Math.round(MOST * share));
            shares.addAll(Collections.nCopies(workers / hosts.size() - (machine < workers % hosts.size() ? 0 : 1), 0));
        }
        return shares.stream().skip(1).allMatch(share -> share == 0) ? ofFirst(workers) : shares;
    }

    /** Equal shares for the workers of the first {@code present} of these members. */
    public static List<Integer> ofPresent(int present, int members, int workers) {
        int hosted = Roster.bounds(workers, members)[present];
        List<Integer> shares = new ArrayList<>(Collections.nCopies(hosted, 1));
        shares.addAll(Collections.nCopies(workers - hosted, 0));
        return shares;
    }
}
