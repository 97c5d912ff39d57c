package laconic.command.option;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import laconic.experiment.BadInputException;
import laconic.experiment.LocalConfig;
import laconic.experiment.Preset;
import laconic.job.training.ExperimentOptions;
import picocli.CommandLine.Option;

/** The option {@code --participation}, which stands for overrides. */
public final class ParticipationOption {

    /** Matches an override with which the user fixes the rounds. */
    private static final String FIXES_ROUNDS = "\\s*(method(?!\\.aggregation\\b)|local|fragments|mode)\\b.*";

    @Option(
            names = "--participation",
            paramLabel = "SHARE",
            description =
                    "The share of the workers that sends in a round, such as 0.5. A script without --method gets the automatic settings, and all its workers train on.")
    private Double share;

    /** Workers that keep their unsent progress rotate. The workers of other experiments are sampled. */
    public ExperimentOptions applyTo(ExperimentOptions typed) {
        if (share == null) {
            return typed;
        }
        if (!(share > 0 && share <= 1)) {
            throw new BadInputException(
                    "--participation " + share + " is not allowed; it must be above 0, and at most 1");
        }
        List<String> all = new ArrayList<>(typed.overrides());
        Optional<Preset> preset = typed.preset();
        preset.ifPresent(this::requireSampling);
        if (all.stream().anyMatch(each -> each.startsWith("topology"))) {
            throw new BadInputException("--participation needs a server; in gossip, --set topology.activation=" + share
                    + " uses that share of the edges in a round");
        }
        boolean isScript = typed.namesScript() && preset.isEmpty();
        List<String> fixing =
                all.stream().filter(each -> each.matches(FIXES_ROUNDS)).toList();
        if (isScript && fixing.isEmpty()) {
            all.addAll(List.of("local.steps=auto", "participation.senders=" + share));
        } else if (LocalConfig.keepsUnsent(typed.read().settings())) {
            all.add("participation.senders=" + share);
        } else if (isScript) {
            throw new BadInputException(
                    "--participation needs the automatic settings, or fragments with the residual in the model; leave out "
                            + String.join(", ", fixing));
        } else {
            all.addAll(List.of("participation.sampling=fixed", "participation.fraction=" + share));
        }
        return ExperimentOptions.of(typed.typed(), all);
    }

    private void requireSampling(Preset preset) {
        if (preset.paper() != Preset.Paper.SAMPLED_GRADIENTS) {
            throw new BadInputException("--participation contradicts --method " + preset.name()
                    + ", whose paper has all workers in each round; take mcm, rand-mcm or auto, or leave the paper with --set "
                    + (preset.gossips() ? "topology.activation=" : "participation.fraction=") + share);
        }
    }
}
