package laconic.research.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/** The main class of a benchmark cluster's processes: runs a member, and profiles it on commands from standard input, until that closes. */
public final class BenchMember {

    static final int RECORD = 'r';
    static final int MARK = 'm';
    /** The command to report. The reply is a line with {@link #ANSWER}, and the nanoseconds of all stages in their order. */
    static final int REPORT = 't';

    static final String ANSWER = "stages ";

    private BenchMember() {}

    /** @param words the program's class, and its arguments */
    public static void main(String[] words) throws ReflectiveOperationException {
        PrintStream out = System.out;
        System.setOut(System.err);
        Thread listener = new Thread(() -> listen(out), "bench");
        listener.setDaemon(true);
        listener.start();
        Class.forName(words[0]).getMethod("main", String[].class).invoke(null, (Object)
                Arrays.copyOfRange(words, 1, words.length));
    }

    private static void listen(PrintStream out) {
        try {
            CpuProfile stages = null;
            for (int order = System.in.read(); order >= 0; order = System.in.read()) {
                if (order == RECORD) {
                    stages = new CpuProfile();
                } else if (order == MARK) {
                    stages.mark();
                } else {
                    Map<CpuProfile.Stage, Double> nanos = stages.close();
                    out.println(Arrays.stream(CpuProfile.Stage.values())
                            .map(stage -> nanos.getOrDefault(stage, 0.0).toString())
                            .collect(Collectors.joining(" ", ANSWER, "")));
                }
            }
        } catch (IOException | RuntimeException e) {
            out.println(e);
        } finally {
            System.exit(0);
        }
    }
}
