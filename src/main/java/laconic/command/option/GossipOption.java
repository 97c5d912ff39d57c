package laconic.command.option;

import java.util.List;
import laconic.experiment.BadInputException;
import laconic.experiment.Preset;
import laconic.experiment.Topologies;
import laconic.job.training.ExperimentOptions;
import picocli.CommandLine.Option;

/** The option {@code --gossip}, which stands for overrides. */
public final class GossipOption {

    /** Matches an override that needs a server, or that fixes what the run chooses. */
    private static final String CONTRADICTING =
            "\\s*(method(?!\\.(?:consensus-step|aggregation)\\b)|local|fragments|mode|participation|slices?|topology\\.type)\\b.*";

    @Option(
            names = "--gossip",
            paramLabel = "TOPOLOGY",
            description =
                    "Trains a script without a server, by Choco-SGD with the peers' split rule, on a graph such as ring. The run chooses the other settings."
                            + " With --method choco it only names the graph.")
    private String topology;

    public ExperimentOptions applyTo(ExperimentOptions typed) {
        if (topology == null) {
            return typed;
        }
        if (!Topologies.names().contains(topology)) {
            throw new BadInputException("--gossip " + topology + " is not allowed; it must be one of "
                    + String.join(", ", Topologies.names()));
        }
        if (typed.preset().isPresent()) {
            return withPreset(typed, typed.preset().get());
        }
        if (!typed.namesScript()) {
            throw new BadInputException(
                    "--gossip needs a Python script; an experiment file has the keys method.type = choco-sgd and topology.type");
        }
        for (String each : typed.overrides()) {
            if (each.matches(CONTRADICTING)) {
                throw new BadInputException(
                        "--gossip contradicts --set " + each
                                + ": the run chooses its rounds, and of the method only method.consensus-step and method.aggregation may be set");
            }
        }
        return typed.after(List.of("local.steps=auto", "topology.type=" + topology));
    }

    private ExperimentOptions withPreset(ExperimentOptions typed, Preset preset) {
        if (!preset.gossips()) {
            throw new BadInputException("--gossip contradicts --method " + preset.name()
                    + ", which has a server; take --method choco, or leave one of them out");
        }
        return typed.after(List.of("topology.type=" + topology));
    }
}
