package laconic.command.rehearsal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import laconic.experiment.LinkRate;
import laconic.job.setup.JoinTraining;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.RunFolder;
import laconic.node.Column;
import laconic.node.Row;
import laconic.process.ExitCodes;
import laconic.process.Script;
import laconic.process.Scripts;
import laconic.report.directory.Run;
import laconic.report.directory.RunDirectory;
import laconic.script.process.child.ScriptStart;

/** {@code laconic try} without a script: trains the example {@value #SCRIPT} through a crash, and compares the result with baselines. */
final class Demonstration {

    static final LinkRate LINK = new LinkRate(2e6);

    private static final String SCRIPT = "symbols.py";
    private static final String BASELINES = "symbols_baselines.py";
    private static final String PICTURE = "try.svg";

    private static final int STEPS_PER_MACHINE = 600;
    private static final double STEP_SECONDS = 0.1;

    /** Gives the picture a point every few seconds. */
    private static final String EVALUATIONS = "evaluate.every=20";

    private static final long BASELINES_MINUTES_MAX = 10;

    /** A training in one process that has the same gradients as so many machines. */
    private record Baseline(int machines, long steps, double stepSeconds, double stepBytes) {

        String argument() {
            return machines + "x" + steps;
        }

        /** @param printed lines such as "3x600 20 4.41", with the argument, a step and the test loss */
        Outcome outcome(List<String> printed) {
            List<String[]> points = printed.stream()
                    .map(line -> line.split(" "))
                    .filter(words -> words[0].equals(argument()))
                    .toList();
            return new Outcome(
                    points.stream()
                            .mapToDouble(words -> Long.parseLong(words[1]) * stepSeconds)
                            .toArray(),
                    points.stream()
                            .mapToDouble(words -> Double.parseDouble(words[2]))
                            .toArray(),
                    steps * stepBytes);
        }
    }

    private final Rehearsal rehearsal;
    private final Screen screen;
    private final int machines;
    private final LinkRate link;
    private final Path project;

    Demonstration(Rehearsal rehearsal, int machines, LinkRate link) throws IOException {
        this.rehearsal = rehearsal;
        this.machines = machines;
        this.link = link;
        screen = rehearsal.screen();
        project = Files.createDirectory(rehearsal.temporary().resolve("project"));
        writeScripts(project);
    }

    private static void writeScripts(Path folder) throws IOException {
        for (String name : List.of(SCRIPT, BASELINES)) {
            try (InputStream script = Demonstration.class.getResourceAsStream("/example/" + name)) {
                Files.copy(script, folder.resolve(name));
            }
        }
    }

    ExperimentOptions experiment(List<String> overrides) {
        return ExperimentOptions.of(project.resolve(SCRIPT).toString(), overrides)
                .after(List.of(EVALUATIONS));
    }

    List<String> arguments() {
        return List.of("--steps=" + machines * STEPS_PER_MACHINE, "--step-seconds=" + STEP_SECONDS);
    }

    /** Returns the exit code. */
    int run(JoinTraining training, RunFolder folder) throws IOException, InterruptedException {
        Crash crash = new Crash(rehearsal, Rehearsal.name(machines - 1), folder.path());
        screen.say("A network learns to read noisy symbols. Machine " + crash.machine()
                + " will be killed, and will return. This takes about two minutes.");
        int exitCode = rehearsal.run(training, folder, crash);
        if (exitCode != ExitCodes.DONE) {
            return exitCode;
        }
        if (crash.killed().isPresent() && crash.returned().isEmpty()) {
            screen.say("The training has ended before machine " + crash.machine() + " was back.");
        }
        writeScripts(folder.path());

        screen.say("Training the baselines in plain PyTorch, without padding.");
        Comparison comparison = compare(folder.path());
        Picture picture = new Picture(comparison, crash.killed(), crash.returned());
        Files.writeString(folder.file(PICTURE), picture.svg());
        comparison.table().forEach(screen::say);
        screen.say("");
        screen.say("picture: " + folder.file(PICTURE));
        screen.say("script: " + folder.file(SCRIPT));
        screen.say("To rehearse your own script: laconic try --link 20Mbit train.py");
        return ExitCodes.DONE;
    }

    private Comparison compare(Path directory) throws IOException, InterruptedException {
        RunFigures run = RunFigures.read(directory, machines)
                .orElseThrow(() -> new IOException("the run in " + directory + " has recorded no step"));
        RingAllReduce allReduce = RingAllReduce.beside(run, link);
        double slowStep = allReduce.secondsPerStep(STEP_SECONDS);
        Baseline alone = new Baseline(1, (long) Math.ceil(run.seconds() / STEP_SECONDS), STEP_SECONDS, 0);
        Baseline inTime =
                new Baseline(machines, (long) Math.ceil(run.seconds() / slowStep), slowStep, allReduce.bytesPerStep());
        Baseline toEnd = new Baseline(machines, STEPS_PER_MACHINE, slowStep, allReduce.bytesPerStep());

        List<String> printed = train(List.of(alone, inTime, toEnd));
        return new Comparison(
                measured(RunDirectory.read(directory), run.bytes()),
                alone.outcome(printed),
                inTime.outcome(printed),
                toEnd.outcome(printed),
                allReduce,
                STEP_SECONDS,
                run.stepSeconds() / run.trainShare());
    }

    private static Outcome measured(Run run, double bytes) {
        List<Row> rows =
                run.rounds().stream().filter(row -> Double.isFinite(row.loss())).toList();
        return new Outcome(
                rows.stream().mapToDouble(row -> row.get(Column.TIME_S)).toArray(),
                rows.stream().mapToDouble(Row::loss).toArray(),
                bytes);
    }

    /** Returns the lines that {@value #BASELINES} has printed. */
    private List<String> train(List<Baseline> baselines) throws IOException, InterruptedException {
        List<String> arguments =
                baselines.stream().map(Baseline::argument).distinct().toList();
        Script script = Scripts.beside(project).script(BASELINES, arguments);
        Path output = project.resolve("baselines.txt");
        // Nothing listens on the socket. Its name makes the process end if this JVM is killed.
        Process process = rehearsal.start(() -> ScriptStart.start(script, project.resolve("socket"), output));
        if (!rehearsal.endsWithin(process, Duration.ofMinutes(BASELINES_MINUTES_MAX))) {
            throw new IOException("the baselines have not ended within " + BASELINES_MINUTES_MAX + " minutes");
        }
        if (process.exitValue() != 0) {
            throw new IOException("the baselines have ended with exit code " + process.exitValue() + ": "
                    + Files.readString(output).strip());
        }
        return Files.readAllLines(output);
    }
}
