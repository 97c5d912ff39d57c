package laconic.command.option;

import java.util.List;
import laconic.experiment.BadInputException;
import laconic.experiment.Preset;
import laconic.job.training.ExperimentOptions;
import picocli.CommandLine.Option;

/** The option {@code --method}, which stands for overrides. Apply it before the other such options. */
public final class MethodOption {

    private static final String AUTO = "auto";

    @Option(
            names = "--method",
            paramLabel = "NAME",
            description =
                    "A paper's method with its compressors: mcm, rand-mcm, ef, marina-p, m3, 2direction, choco, diloco or sparseloco."
                            + " auto gives a script the automatic settings. --set refines the method, and laconic list presets prints its keys.")
    private String name;

    public ExperimentOptions applyTo(ExperimentOptions typed) {
        if (name == null) {
            return typed;
        }
        return typed.after(name.equalsIgnoreCase(AUTO) ? automatic(typed) : preset(typed));
    }

    private static List<String> automatic(ExperimentOptions typed) {
        if (!typed.namesScript()) {
            throw new BadInputException("--method auto needs a Python script with a training loop");
        }
        return List.of("local.steps=auto");
    }

    /** The preset takes the place of an experiment file's method. */
    private List<String> preset(ExperimentOptions typed) {
        Preset preset = Preset.named(name)
                .orElseThrow(() -> new BadInputException(
                        "--method " + name + " is not allowed; it must be one of " + Preset.names() + ", " + AUTO));
        return typed.namesScript() ? List.of(preset.override()) : List.of(preset.override(), "method={}");
    }
}
