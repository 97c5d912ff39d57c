package laconic.script.process;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import laconic.ChildProcess;
import laconic.process.Script;
import laconic.process.Scripts;

/** Provides Python scripts that play a user's script in tests. They need python3 with NumPy. */
public final class PythonScripts {

    /** As for any user: what LACONIC_PYTHON says, or {@code python3}. */
    public static final List<String> PYTHON = Scripts.beside(Path.of("")).python();

    /**
     * Its gradient is 2x plus a function of the request's rows and random numbers. x[0] selects a failure of the process; those in ONCE hit
     * only the first process that is asked.
     */
    static final String SERVING = """
            import os, signal, sys, time
            import numpy as np
            import laconic

            def once(what):
                try:
                    return open(f"{sys.path[0]}/{what}", "x")
                except FileExistsError:
                    return None

            ONCE = {1: lambda: os.kill(os.getpid(), signal.SIGKILL),
                    2: lambda: os.kill(os.getpid(), signal.SIGSTOP),
                    3: lambda: sys.exit(0),
                    4: lambda: time.sleep(1000)}

            def gradient(x, rows):
                what = int(x[0])
                if what in ONCE and once(what):
                    ONCE[what]()
                if what == 11:
                    raise ValueError("no such row")
                if what == 12:
                    return 0, x[1:]
                if what == 14:
                    os.kill(os.getpid(), signal.SIGKILL)
                if what == 15:
                    print("a line\\n" * 100_000)
                    os.write(1, b"{}\\n")
                if what == 16:
                    once("busy")
                    while True: pass
                return float(rows.sum()), 2 * x + rows.mean() + np.random.rand(len(x))

            laconic.serve(gradient=gradient, start=np.arange(4) / 8, train=(np.arange(1000),), batch_size=3)
            """;

    /** REQUIRE_PYTHON=1, as in continuous integration: no test that needs Python may be skipped. */
    private static final boolean REQUIRED = "1".equals(System.getenv("REQUIRE_PYTHON"));

    /** The imports that have succeeded. That of PyTorch takes seconds. */
    private static final Set<String> IMPORTED = ConcurrentHashMap.newKeySet();

    private PythonScripts() {}

    static Script write(Path directory, String script) throws IOException {
        Path file = Files.writeString(directory.resolve("train.py"), script);
        return new Script(PYTHON, file, List.of(), directory, Map.of(), directory.resolve("printed"));
    }

    /** The processes that run a script of this directory. */
    public static List<ProcessHandle> running(Path directory) {
        return ProcessHandle.allProcesses()
                .filter(each -> each.info().commandLine().orElse("").contains(directory.toString()))
                .toList();
    }

    /** Skips a test where Python lacks one of these modules. Where Python is required, the test fails. */
    public static void assumePython(String... modules) throws InterruptedException {
        assumePython(PYTHON, REQUIRED, modules);
    }

    static void assumePython(List<String> python, boolean required, String... modules) throws InterruptedException {
        String imports = "import " + String.join(", ", modules);
        List<String> command = new ArrayList<>(python);
        command.addAll(List.of("-c", imports));
        if (IMPORTED.contains(command.toString())) {
            return;
        }
        String reason;
        try {
            ChildProcess child = ChildProcess.run(new ProcessBuilder(command).redirectErrorStream(true));
            if (child.code() == 0) {
                IMPORTED.add(command.toString());
                return;
            }
            reason = python + " cannot " + imports + ": "
                    + child.stdout().lines().reduce("", (line, next) -> next);
        } catch (IOException e) {
            reason = "there is no Python: " + e.getMessage();
        }
        skip(reason, required);
    }

    /** Skips a test of Python code for another reason than a missing module. Where Python is required, the test fails. */
    public static void skip(String reason) {
        skip(reason, REQUIRED);
    }

    private static void skip(String reason, boolean required) {
        if (required) {
            fail(reason + "; REQUIRE_PYTHON=1 allows no skipped test");
        }
        abort(reason);
    }
}
