package laconic.research.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.function.IntConsumer;
import laconic.experiment.BadInputException;
import laconic.process.Script;
import laconic.process.Scripts;
import laconic.script.process.ModelProcess;
import laconic.script.process.ModelProcesses;
import laconic.script.process.ScriptEvaluator;
import laconic.script.process.ScriptSetup;
import laconic.script.process.ServedModel;

/**
 * The benchmark {@code bench process}: times the round trip of a gradient request to a script that computes nothing. The baseline is a copy
 * of one float64 vector.
 */
public final class ProcessBench {

    private static final int REPEATS = 60;

    private static final String SCRIPT = """
            import numpy, laconic
            gradient = numpy.zeros(%d, numpy.float32)
            laconic.serve(gradient=lambda x, rows: (0.0, gradient), start=gradient, train=(numpy.arange(100),))
            """;

    private ProcessBench() {}

    /** Measures at every dimension and prints a line for each. */
    public static void run(int[] dimensions, boolean json, PrintStream out) throws IOException {
        Path directory = Files.createTempDirectory("laconic-bench-");
        Path file = directory.resolve("nothing.py");
        if (!json) {
            out.printf("%-12s %12s %12s%n", "d", "ms", "memcpy ms");
        }
        try {
            for (int d : dimensions) {
                Files.writeString(file, String.format(Locale.ROOT, SCRIPT, d));
                ScriptSetup setup = new ScriptSetup(1, 1, ScriptSetup.Split.CONTIGUOUS, false);
                Script script = Scripts.beside(directory).script("nothing.py", List.of());
                try (ModelProcesses processes = new ModelProcesses(script, setup, 1, ModelProcess.TIMEOUT, List.of())) {
                    ServedModel worker = new ServedModel(processes, new ScriptEvaluator(processes, 1, false), 0, 0, 0);
                    double[] x = new double[d];
                    double[] into = new double[d];
                    double asked = median(k -> {
                        worker.begin(k);
                        while (!worker.gradient(x, into)) {
                            worker.await();
                        }
                    });
                    double copied = median(k -> System.arraycopy(x, 0, into, 0, d));
                    String format = json ? "{\"d\":%d,\"ms\":%.4f,\"memcpy_ms\":%.4f}%n" : "%-12d %12.3f %12.3f%n";
                    out.printf(Locale.ROOT, format, d, asked, copied);
                }
            }
        } catch (CompletionException e) {
            throw new BadInputException("bench process: " + e.getCause().getMessage(), e);
        } finally {
            Files.deleteIfExists(file);
            Files.delete(directory);
        }
    }

    /** The median in milliseconds of the second half of the runs. The first half is warm-up. */
    private static double median(IntConsumer work) {
        double[] times = new double[REPEATS];
        for (int k = 0; k < REPEATS; k++) {
            long began = System.nanoTime();
            work.accept(k);
            times[k] = (System.nanoTime() - began) / 1e6;
        }
        return RoundsBench.median(Arrays.copyOfRange(times, REPEATS / 2, REPEATS));
    }
}
