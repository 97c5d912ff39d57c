package laconic.command.rehearsal;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import laconic.process.ExitCodes;

/** Starts a {@code laconic join} in a second JVM, which ends with this one. */
public final class ChildJoin {

    private static final String PARENT = "laconic.parent";

    private ChildJoin() {}

    /** In the second JVM: ends it when the first is killed. */
    public static void followParent() {
        Long parent = Long.getLong(PARENT);
        if (parent != null) {
            Runnable halt = () -> Runtime.getRuntime().halt(ExitCodes.UNFINISHED);
            ProcessHandle.of(parent).ifPresentOrElse(each -> each.onExit().thenRun(halt), halt);
        }
    }

    /** A {@code laconic join} with these words, in a JVM that has this JVM's flags and the further ones. */
    static ProcessBuilder builder(List<String> flags, List<String> words) {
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
}
