package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import laconic.ChildProcess;
import laconic.Ports;
import laconic.network.tls.Certificates;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the same {@code laconic join} command in three processes trains the model that one process trains. */
class JoinTest {

    private static final String LOOP = """
            import torch
            from torch.utils.data import DataLoader, TensorDataset
            import laconic

            torch.manual_seed(1)
            inputs = torch.randn(240, 6)
            model = torch.nn.Linear(6, 1)
            optimizer = torch.optim.SGD(model.parameters(), 0.05)
            for epoch in range(2):
                for x, y in laconic.steps(model, DataLoader(TensorDataset(inputs, inputs.sum(1, keepdim=True)), 4)):
                    torch.nn.functional.mse_loss(model(x), y).backward()
                    optimizer.step()
                    optimizer.zero_grad()
            """;

    /** Makes a loop describe the GPUs that it may see as its device. */
    private static final String ON_VISIBLE_GPUS = """
            import json, os
            dumps, visible = json.dumps, os.environ["CUDA_VISIBLE_DEVICES"]
            def with_device(line, **options):
                describes = isinstance(line, dict) and "software" in line
                return dumps({**line, "device": f"GPU {visible}", "device_id": visible} if describes else line, **options)
            json.dumps = with_device
            """;

    /** Starts as many as {@code MEMBERS} says, as srun does, and fails if one of them does. */
    private static final String SRUN = """
            #!/usr/bin/env bash
            while [[ $1 == --* ]]; do shift; done
            for ((i = 0; i < MEMBERS; i++)); do
                SLURM_STEP_ID=0 SLURM_STEP_NODELIST=127.0.0.1 SLURM_STEP_NUM_TASKS=$MEMBERS SLURM_PROCID=$i SLURM_LOCALID=$i "$@" &
                members+=($!)
            done
            for each in "${members[@]}"; do wait "$each" || code=$?; done
            exit "${code:-0}"
            """;

    @TempDir
    private Path directory;

    private int port;

    /** Stand-ins for what the machines of a cluster have on their PATH. */
    @BeforeEach
    void install() throws IOException {
        port = Ports.handOver(Ports.reserve());
        Path bin = Files.createDirectory(directory.resolve("bin"));
        program(bin.resolve("srun"), SRUN);
        program(bin.resolve("scontrol"), "#!/bin/sh\necho \"$@\"\n");
        program(bin.resolve("laconic"), "#!/bin/sh\nexec " + ChildProcess.laconicInShell() + " \"$@\"\n");
    }

    private static void program(Path file, String text) throws IOException {
        assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
    }

    private String start(Map<String, String> variables, List<String> words) throws IOException, InterruptedException {
        ProcessBuilder program =
                new ProcessBuilder(words).directory(directory.toFile()).redirectErrorStream(true);
        program.environment().putAll(variables);
        program.environment().merge("PATH", directory.resolve("bin") + ":", (path, bin) -> bin + path);
        ChildProcess ran = ChildProcess.run(program);
        assertThat(ran.code()).as(ran.stdout()).isZero();
        return ran.stdout();
    }

    private String srun() {
        return directory.resolve("bin").resolve("srun").toString();
    }

    /** Of the only run in a folder. */
    private static String digest(Path runs) throws IOException {
        try (Stream<Path> files = Files.walk(runs)) {
            List<Path> summaries =
                    files.filter(each -> each.endsWith("summary.json")).toList();
            assertThat(summaries).hasSize(1);
            return new ObjectMapper()
                    .readTree(summaries.get(0).toFile())
                    .get("digest")
                    .asText();
        }
    }

    private String trainedHere(String file) throws IOException {
        Path out = directory.resolve("here");
        Cli ran = Cli.run("run", directory.resolve(file), "--set", "workers=3", "--out", out);
        assertThat(ran.code()).as(ran.err()).isZero();
        return digest(out);
    }

    @Test
    @Tag("long")
    @Tag("slow")
    void anExperimentIsTrained() throws Exception {
        Files.writeString(directory.resolve("mine.conf"), """
                workers = 3, optimum = none, stop.rounds = 50
                problem { type = logistic, data { type = synthetic, rows = 300, features = 8 }, l2 = 1e-2 }
                method { type = ef21, up { type = top-k, k = 2 } }
                """);
        String server = "127.0.0.1:" + port;
        start(
                Map.of("MEMBERS", "3"),
                List.of(srun(), "laconic", "join", "--server", server, "--members", "3", "mine.conf"));
        assertThat(digest(directory.resolve("runs"))).isEqualTo(trainedHere("mine.conf"));
    }

    @Tag("long")
    @Test
    @Tag("slow")
    void eachWorkerSeesOneGpuAndTheRunSaysWhoSharesIt() throws Exception {
        PythonScripts.assumePython("torch");
        Files.writeString(directory.resolve("train.py"), ON_VISIBLE_GPUS + LOOP);
        Map<String, String> machine = Map.of("MEMBERS", "2", "CUDA_VISIBLE_DEVICES", "4,5");

        assertThat(start(
                        machine,
                        List.of(
                                srun(),
                                "laconic",
                                "join",
                                "--server",
                                "127.0.0.1:" + port,
                                "--members",
                                "2",
                                "train.py")))
                .containsOnlyOnce("  devices = GPU 4 for workers 0-1; workers 0-1 share one GPU (");
        assertThat(start(
                        machine,
                        List.of(
                                directory.resolve("bin/laconic").toString(),
                                "run",
                                "--set",
                                "workers=3",
                                "--out",
                                "here",
                                "train.py")))
                .containsOnlyOnce(
                        "  devices = GPU 4 for workers 0, 2; GPU 5 for worker 1; workers 0, 2 share one GPU (");
        assertThat(directory.resolve("here/summary.json")).content().doesNotContain("devices = ");
    }

    @Tag("long")
    @Test
    void aMachineWithATokenRunsOtherArgumentsOnlyIfItAllowsThem() throws Exception {
        PythonScripts.assumePython("torch");
        String script = "import sys\nopen('arguments.txt', 'w').write(sys.argv[1])\n" + LOOP;
        Files.writeString(directory.resolve("train.py"), script);
        Files.writeString(Files.createDirectory(directory.resolve("other")).resolve("mine.py"), script);

        String printed = start(Map.of("PORT", Integer.toString(port)), List.of("bash", "-c", """
                exec 3< <(exec laconic join --invite 127.0.0.1:$PORT --members 2 --out run train.py first 2>first.txt)
                first=$!
                trap 'kill $first 2>/dev/null' EXIT
                read -r _ <&3 && read -r variable _ <&3
                token=${variable#LACONIC_TOKEN=}
                laconic join --token "$token" other/mine.py second
                echo "exit code $?"
                laconic join --token "$token" --allow-different other/mine.py second && wait $first
                """));

        String difference = "the script's argument 1 differs: it is \"second\", but \"first\" on the first machine; ";
        assertThat(printed)
                .containsSubsequence(difference + "all machines", "exit code 2", "warning: " + difference + "with");
        assertThat(directory.resolve("first.txt")).content().contains(difference);
        assertThat(directory.resolve("run/summary.json")).content().contains("argument 1 differs");
        assertThat(directory.resolve("arguments.txt")).hasContent("first");
        assertThat(directory.resolve("other/arguments.txt")).hasContent("second");
    }

    @Test
    void aStrictRunFailsIfItsLossRises() throws Exception {
        Path file = Files.writeString(
                directory.resolve("rising.conf"),
                "workers = 1, problem.type = quadratic, method { type = gd, step = 9 }, stop.rounds = 3");
        assertThat(Cli.run("run", file, "--out", directory.resolve("a")).code()).isZero();

        ChildProcess ran = ChildProcess.run(new ProcessBuilder(
                        directory.resolve("bin").resolve("laconic").toString(),
                        "join",
                        "--server",
                        "127.0.0.1:" + port,
                        "--members",
                        "1",
                        "--strict",
                        "rising.conf")
                .directory(directory.toFile())
                .redirectErrorStream(true));

        assertThat(ran.code()).as(ran.stdout()).isEqualTo(1);
        assertThat(ran.stdout()).contains("The loss is higher than at the start");
    }

    @Tag("long")
    @Test
    @Tag("slow")
    void theExampleForSlurmTrainsAScript() throws Exception {
        PythonScripts.assumePython("torch");
        Files.writeString(directory.resolve("train.py"), LOOP);
        Path example = Path.of("cluster-config", "slurm", "train.sbatch").toAbsolutePath();
        start(Map.of("MEMBERS", "3", "SLURM_JOB_ID", Integer.toString(port)), List.of("bash", example.toString()));
        assertThat(digest(directory.resolve("runs"))).isEqualTo(trainedHere("train.py"));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0, 3, checkpoint; requeue 7; ended 3",
        "0, 0, 0, checkpoint; ended 0",
        "0, 0, 1, checkpoint; ended 1",
        "0, 3, 143, checkpoint; ended 143",
        "31, 0, 3, ended 3"
    })
    void theExampleForSlurmRequeuesOnlyAStoppedRunAfterItsCheckpoint(
            String restarts, String ofStop, String ofJoin, String expected) throws Exception {
        program(directory.resolve("bin/scancel"), "#!/bin/sh\necho >stops\n");
        program(directory.resolve("bin/laconic"), """
                #!/usr/bin/env bash
                if [[ $1 == stop ]]; then ((STOP)) || echo >stops; exit "$STOP"; fi
                mkfifo stops
                kill -USR1 "$JOB"
                read -t 20 <>stops && echo checkpoint
                exit "$JOIN"
                """);
        Path example = Path.of("cluster-config", "slurm", "train.sbatch").toAbsolutePath();

        String said = start(
                Map.of(
                        "MEMBERS",
                        "1",
                        "SLURM_JOB_ID",
                        "7",
                        "SLURM_RESTART_COUNT",
                        restarts,
                        "STOP",
                        ofStop,
                        "JOIN",
                        ofJoin),
                List.of(
                        "bash",
                        "-c",
                        "(export JOB=$BASHPID; exec bash \"$0\" 2>errors); echo ended $?",
                        example.toString()));

        assertThat(said.strip().replace("\n", "; ")).isEqualTo(expected);
    }

    @Tag("long")
    @Tag("slow")
    @Test
    void aCertificateWithOnlyNamesIsEnough() throws Exception {
        Certificates certificates = new Certificates(directory);
        Path tls = certificates.member(certificates.authority(), "dns:*.train.test", "-1d");
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 pod-0.train.test localhost\n");

        String said = start(
                Map.of("MEMBERS", "2", "JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts),
                List.of(
                        srun(),
                        "laconic",
                        "join",
                        "--server=pod-0.train.test:" + port,
                        "--tls=" + tls,
                        "--members=2",
                        "--set=stop.rounds=5",
                        "quickstart"));

        assertThat(said).contains("runs a server at pod-0.train.test:").doesNotContain("certificate");
    }

    @Test
    void mistakesAreReportedBeforeAnythingStarts() throws IOException {
        Path script = Files.writeString(directory.resolve("train.py"), LOOP);
        assertThat(Cli.run("join", "--server", "here", "--members", 2, script).err())
                .contains("--server here is not of the form HOST:PORT");
        assertThat(Cli.run("join", "--server", "127.0.0.1:" + port, "--members", 0, script)
                        .err())
                .contains("--members 0 is not allowed; it must be at least 1");
        assertThat(Cli.run("join", "--server", "127.0.0.1:" + port, "--members", 2, "none.py")
                        .err())
                .contains("none.py does not exist");
    }
}
