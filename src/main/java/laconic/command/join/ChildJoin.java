package laconic.command.join;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import laconic.job.code.Offer;
import laconic.job.code.ProjectEnvironment;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.Training;
import laconic.process.ExitCodes;
import laconic.process.Scripts;
import laconic.store.TemporaryFolder;
import laconic.store.WorkerFolders;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/**
 * Runs the typed {@code laconic join} in a second JVM, once the code and its environment are there. That JVM is a usual machine. So corrected
 * code begins with nothing left of the last attempt.
 */
public final class ChildJoin {

    private static final String PARENT = "laconic.parent";
    private static final String OFFER = "laconic.offer";

    private final ParseResult typed;

    /** Empty without {@code --install}. */
    private final Optional<WorkerFolders> state;

    private final Consumer<String> notices;
    private volatile boolean isSignalled;

    ChildJoin(ParseResult typed, Optional<WorkerFolders> state, Consumer<String> notices) {
        this.typed = typed;
        this.state = state;
        this.notices = notices;
    }

    /** In the second JVM: ends it when the first is killed. Returns whether this is such a JVM. */
    static boolean followParent() {
        Long parent = Long.getLong(PARENT);
        if (parent != null) {
            Runnable halt = () -> Runtime.getRuntime().halt(ExitCodes.UNFINISHED);
            ProcessHandle.of(parent).ifPresentOrElse(each -> each.onExit().thenRun(halt), halt);
        }
        return parent != null;
    }

    /** In the second JVM: the code that the first has fetched. */
    static Optional<Offer> received() throws IOException {
        String file = System.getProperty(OFFER);
        return file == null ? Optional.empty() : Optional.of(Offer.decode(Files.readAllBytes(Path.of(file))));
    }

    boolean isSignalled() {
        return isSignalled;
    }

    /**
     * Returns the exit code.
     *
     * @param offer empty if the typed command names the script
     */
    int run(Optional<Offer> offer) throws IOException, InterruptedException {
        List<String> flags = new ArrayList<>();
        if (offer.isPresent()) {
            Path file = Files.write(
                    TemporaryFolder.onDisk().resolve("offer"), offer.get().bytes());
            file.toFile().deleteOnExit();
            flags.add("-D" + OFFER + "=" + file);
        }
        ProcessBuilder child = builder(flags, words(offer)).inheritIO();
        if (state.isPresent()) {
            child.environment().put("LACONIC_PYTHON", install(state.get()).toString());
        }
        return await(child);
    }

    /** A {@code laconic join} with these words, in a JVM that has this JVM's flags and the further ones, and ends with this JVM. */
    public static ProcessBuilder builder(List<String> flags, List<String> words) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.add("-D" + PARENT + "=" + ProcessHandle.current().pid());
        command.addAll(flags);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "laconic.command.Main", "join"));
        command.addAll(words);
        ProcessBuilder child = new ProcessBuilder(command);
        // The input arguments have these options already.
        child.environment().keySet().removeAll(Set.of("JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS"));
        return child;
    }

    private Path install(WorkerFolders folders) throws IOException, InterruptedException {
        Path project = Path.of("").toAbsolutePath();
        Path environments = folders.root().resolveSibling("environments");
        return ProjectEnvironment.prepare(
                project, environments, Scripts.beside(project).python(), notices);
    }

    /** This machine's own options come after the offer's, and so prevail. */
    private List<String> words(Optional<Offer> offer) {
        List<String> words = new ArrayList<>();
        offer.ifPresent(each -> each.overrides().forEach(override -> words.add("--set=" + override)));
        offer.filter(any -> !typed.hasMatchedOption("--members"))
                .ifPresent(each -> words.add("--members=" + each.members()));
        for (OptionSpec option : typed.matchedOptionsSet()) {
            String name = option.longestName();
            if (Set.of(CodeOptions.ACCEPT, CodeOptions.INSTALL).contains(name)) {
                continue;
            }
            if (name.equals("-m")) { // The module's file is among the positional words already.
                words.add("--set=" + ExperimentOptions.MODULE + option.getValue());
            } else if (option.arity().max() == 0) {
                words.add(name);
            } else {
                option.originalStringValues().forEach(value -> words.add(name + "=" + value));
            }
        }
        words.add("--");
        offer.ifPresent(each -> words.add(each.file()));
        offer.ifPresent(each -> words.addAll(each.arguments()));
        typed.matchedPositionalsSet().stream()
                .map(PositionalParamSpec::originalStringValues)
                .forEach(words::addAll);
        return words;
    }

    /** A signal goes on to the child, and this JVM stays until the child has ended. */
    private int await(ProcessBuilder builder) throws IOException, InterruptedException {
        Process child = builder.start();
        Thread hook = new Thread(
                () -> {
                    isSignalled = true;
                    child.destroy();
                    child.onExit().join();
                },
                "laconic-signal");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return child.waitFor();
        } finally {
            Training.removed(hook);
        }
    }
}
