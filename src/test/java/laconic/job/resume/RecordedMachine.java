package laconic.job.resume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.job.MemberRange;
import laconic.job.setup.JoinTraining;
import laconic.job.training.ClusterRun;
import laconic.job.training.ExperimentOptions;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;

/** A machine of {@code laconic join} without its cluster. It makes the calls to the records that the command makes. */
final class RecordedMachine {

    /** An experiment of two workers, as a script has completed it. */
    private static final Path COMPLETED =
            Path.of("src/test/resources/released/d744de27/join/state-0/workers/fe1dcf928af7c9fb");

    final Path home;
    final WorkerFolders folders;
    KeptRun kept;

    /** The record of the experiment that this machine keeps when it takes part. */
    Path completed = COMPLETED;

    /** Null unless this machine is the first, and its command runs. */
    JoinState state;

    private RunChoice.Meant meant;
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");

    RecordedMachine(Path home) throws IOException {
        this.home = Files.createDirectories(home);
        folders = WorkerFolders.in(home.resolve("state"));
    }

    private JoinTraining training(String members, List<String> overrides) {
        return new JoinTraining(
                ExperimentOptions.of(home.resolve("train.py").toString(), overrides),
                List.of(),
                false,
                members == null ? null : MemberRange.parse(members));
    }

    /**
     * Types the first machine's command, which then waits for its machines. Returns what it prints.
     *
     * @param session the number that a new run gets
     */
    String type(String options, long session) throws Exception {
        List<String> words = List.of(options.split(" "));
        Path out = words.contains("--out") ? home.resolve(value(words, "--out")) : null;
        RunChoice choice = new RunChoice(
                folders,
                home.resolve("runs"),
                out,
                words.contains("--new"),
                words.contains("--continue"),
                value(words, "--from"));
        List<String> overrides = words.contains("--set") ? List.of(value(words, "--set")) : List.of();
        meant = choice.decide(training(value(words, "--members"), overrides));
        now = now.plusSeconds(1);
        state = JoinState.open(choice, meant, Clock.fixed(now, ZoneOffset.UTC));
        state.folder().record().begin(Experiment.hash(state.folder().path().toString()));
        if (!state.isResumed()) {
            new ClusterRun(session, "first:1").writeTo(state.folder());
            Files.createFile(state.folder().file("rounds.csv"));
        }
        return meant.sentence();
    }

    private static String value(List<String> words, String option) {
        return words.contains(option) ? words.get(words.indexOf(option) + 1) : null;
    }

    /** Takes part in the run of that machine, which may be this one. */
    void join(RecordedMachine first) throws IOException {
        KeptRun run = new KeptRun(folders.of(ClusterRun.of(first.state.folder()).session()));
        run.begin(
                training(first.meant.asked().members().toString(), List.of())
                        .command(first == this && meant.continuation() != null),
                new RunRecord(completed).experiment(),
                first.state.folder().record().first());
        kept = run;
    }

    /** Ends this machine's command. A kill leaves the state {@code BEGUN}. */
    void end(RunRecord.State reached) throws IOException {
        if (kept != null && reached == RunRecord.State.FINISHED) {
            kept.finish(state != null);
        } else if (kept != null) {
            kept.record().enter(reached);
        }
        if (state != null) {
            state.folder().record().enter(reached);
            if (reached == RunRecord.State.FINISHED) {
                ClusterRun.delete(state.folder());
            }
            state.close();
        }
        kept = null;
        state = null;
    }
}
