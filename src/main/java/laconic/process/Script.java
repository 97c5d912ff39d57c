package laconic.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A user's Python script with the command, arguments, directory and environment to run it.
 *
 * @param python the command before the script: {@code python3}, or {@code conda run -n torch python}
 * @param file a script that ends with {@code laconic.serve(…)}, or has a training loop with {@code laconic.sync} or {@code laconic.steps}
 * @param module the name under which the file runs, as with {@code python -m}; null for a plain script
 * @param arguments the script's arguments
 * @param directory the working directory
 * @param environment added to this process's environment
 * @param output the file to which the script's output is appended; null for a temporary file
 */
public record Script(
        List<String> python,
        Path file,
        String module,
        List<String> arguments,
        Path directory,
        Map<String, String> environment,
        Path output) {

    /** The folder beside the output in which training loops save their states. */
    public static final String STATES = "workers";

    /** The environment variable with the number of GPUs that each worker of this machine sees. */
    public static final String GPUS = "LACONIC_GPUS_PER_WORKER";

    /** The environment variable with a training loop's worker number. */
    public static final String RANK = "LACONIC_RANK";

    /** The environment variable with the number of processes in a worker's group. */
    private static final String GROUP = "LACONIC_PROCESSES";

    /** The environment variable with the experiment's number of processes, on a machine that has another. */
    private static final String USUAL_GROUP = "LACONIC_USUAL_PROCESSES";

    /** The environment variable with the {@link #module}. */
    public static final String MODULE = "LACONIC_MODULE";

    /** The file beside the socket that starts a training loop's script, or a module. */
    public static final String LAUNCHER = "laconic_launch.py";

    private static final Pattern LOOPS = Pattern.compile("\\blaconic\\.(sync|steps|prepare)\\(");
    private static final Pattern SERVES = Pattern.compile("\\bserve\\(");

    private static final Pattern OWN_DATA = Pattern.compile("(?m)^[^#\\n]*\\bdata\\s*=\\s*[\"']own[\"']");
    private static final Pattern OWN_DATA_SETTING =
            Pattern.compile("(?m)^[^#\\n]*?\\bdata\\w*[\"']?\\s*[:=]\\s*[\"']?own(?![\\w./-])");

    public Script {
        python = List.copyOf(python);
        arguments = List.copyOf(arguments);
        environment = Map.copyOf(environment);
    }

    /** A plain script. */
    public Script(
            List<String> python,
            Path file,
            List<String> arguments,
            Path directory,
            Map<String, String> environment,
            Path output) {
        this(python, file, null, arguments, directory, environment, output);
    }

    /** A copy with further environment variables. */
    public Script with(Map<String, String> further) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(further);
        return new Script(python, file, module, arguments, directory, all, output);
    }

    /** A copy that runs another script's file or module, in that script's directory. */
    public Script withCommandOf(Script other, List<String> otherArguments) {
        return new Script(python, other.file, other.module, otherArguments, other.directory, environment, output);
    }

    /** A copy with another working directory. */
    public Script in(Path other) {
        return new Script(python, file, module, arguments, other, environment, output);
    }

    /** A copy whose optimizers may have other settings than those of the other workers. */
    public Script allowedToDiffer() {
        return with(Map.of("LACONIC_MAY_DIFFER", "1"));
    }

    /** A copy that runs this many processes for each worker, whatever the experiment says. */
    public Script inOwnGroupsOf(int processes) {
        return with(Map.of(GROUP, Integer.toString(processes)));
    }

    /** A copy that runs this many processes for each worker, unless it has its own number. */
    public Script inGroupsOf(int processes) {
        if (environment.containsKey(GROUP) && groupSize() != processes) {
            return with(Map.of(USUAL_GROUP, Integer.toString(processes)));
        }
        return processes == 1 ? this : inOwnGroupsOf(processes);
    }

    /**
     * A copy whose training loop knows these facts of its run.
     *
     * @param evaluateEvery the loop sends its large buffers in the rounds that are evaluated
     * @param dimension of a run that has begun, else 0. Release 024cb729 counted an EMA's parameters in it
     */
    public Script inRun(long evaluateEvery, long dimension) {
        String every = Long.toString(evaluateEvery);
        return with(Map.of("LACONIC_EVALUATE_EVERY", every, "LACONIC_DIMENSION", Long.toString(dimension)));
    }

    public int groupSize() {
        return Integer.parseInt(environment.getOrDefault(GROUP, "1"));
    }

    /** A copy that prints to another file; null for a temporary file. */
    public Script printingTo(Path other) {
        return new Script(python, file, module, arguments, directory, environment, other);
    }

    /** The file that has a file's content for this script: its {@link Pin pinned} copy, or else the file itself. */
    public Path pinned(Path any) {
        return Pin.in(environment).flatMap(pin -> pin.copyOf(any)).orElse(any);
    }

    public boolean isPinned() {
        return !pinned(file).equals(file);
    }

    /** Guesses from the source whether the script serves a model. Otherwise it has a training loop, perhaps in an imported file. */
    public boolean seemsToServe() {
        try {
            String text = Files.readString(pinned(file), StandardCharsets.ISO_8859_1);
            return SERVES.matcher(text).find() && !LOOPS.matcher(text).find();
        } catch (IOException e) {
            return true; // Starting it will report the error.
        }
    }

    /** Whether the script's own file names a function for training loops, and not {@code laconic.serve}. */
    public boolean seemsToLoop() {
        try {
            String text = Files.readString(pinned(file), StandardCharsets.ISO_8859_1);
            return LOOPS.matcher(text).find() && !SERVES.matcher(text).find();
        } catch (IOException e) {
            return false; // Starting it will report the error.
        }
    }

    /** Guesses from the source, the arguments and the pinned settings, because a script may fail on its rows before it says that it has {@code data="own"}. */
    public boolean seemsToHaveOwnData() {
        try {
            String text = Files.readString(pinned(file), StandardCharsets.ISO_8859_1);
            return OWN_DATA.matcher(text).find()
                    || String.join(" ", arguments).matches(".*\\bdata[= ]own\\b.*")
                    || doSettingsSayOwnData();
        } catch (IOException e) {
            return false; // Starting it will report the error.
        }
    }

    private boolean doSettingsSayOwnData() throws IOException {
        Optional<Pin> pin = Pin.in(environment);
        for (Path copy : pin.isPresent() ? pin.get().copies() : List.<Path>of()) {
            if (!copy.toString().endsWith(".py")
                    && OWN_DATA_SETTING
                            .matcher(Files.readString(copy, StandardCharsets.ISO_8859_1))
                            .find()) {
                return true;
            }
        }
        return false;
    }
}
