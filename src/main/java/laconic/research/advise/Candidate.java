package laconic.research.advise;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.util.ArrayList;
import java.util.List;
import laconic.experiment.Experiment;

/** A method and compressor configuration that {@code laconic advise} tries, as {@code path=value} overrides of the experiment. */
public record Candidate(String name, List<String> overrides) {

    public static final Candidate OWN = new Candidate("the file's own", List.of());

    /** The uncompressed baseline, with the file's step size. */
    public static Candidate dense(Experiment experiment) {
        return experiment.gossips()
                ? of("d-psgd, dense", "d-psgd", "", step(experiment))
                : of("gd, dense", "gd", "", step(experiment));
    }

    /** The default candidates, all with the file's step size. */
    public static List<Candidate> usual(Experiment experiment) {
        String step = step(experiment);
        List<Candidate> candidates = new ArrayList<>(List.of(OWN, dense(experiment)));
        if (experiment.gossips()) {
            candidates.add(of("choco-sgd, top-k 5 %", "choco-sgd", "gossip { type = top-k, ratio = 0.05 }", step));
            candidates.add(
                    of("choco-sgd, qsgd", "choco-sgd", "gossip { type = qsgd, levels = 16, unbiased = false }", step));
        } else {
            String qsgd = "{ type = qsgd, levels = 4 }";
            if (experiment.hasScript()) {
                String top = "{ type = top-k, ratio = 0.01 }";
                candidates.add(of("ef-sgd, up top-k 1 %", "ef-sgd", "up " + top, step));
                String both = "up " + top + ", down " + top;
                candidates.add(of("double-squeeze, up and down top-k 1 %", "double-squeeze", both, step));
            } else {
                candidates.add(of("ef21, up top-k 5 %", "ef21", "up { type = top-k, ratio = 0.05 }", step));
                candidates.add(of("diana, up qsgd", "diana", "up " + qsgd, step));
            }
            candidates.add(of("mcm, up and down qsgd", "mcm", "up " + qsgd + ", down " + qsgd, step));
        }
        return candidates;
    }

    private static Candidate of(String name, String type, String keys, String step) {
        return new Candidate(name, List.of("method={ type = " + type + ", step = " + step + ", " + keys + " }"));
    }

    /** The file's step size as text; {@code theory} if the method has none. */
    private static String step(Experiment experiment) {
        Config method = ConfigFactory.parseString(experiment.text()).getConfig("method");
        return method.hasPath("step") ? method.getValue("step").render(ConfigRenderOptions.concise()) : "theory";
    }
}
