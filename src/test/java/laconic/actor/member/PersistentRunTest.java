package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import laconic.actor.host.InjectedFaults;
import laconic.actor.host.Program;
import laconic.compress.coding.Chunks;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.Durable;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.report.metrics.RunOutline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a server stores only the models that its run retains, and that they and its clock survive a restart. */
class PersistentRunTest {

    private static final long SESSION = 7;
    private static final double[] LOSSES = {9, 8, 3, 4, 5, 6, 7, 6, 5, 4};

    @TempDir
    private Path states;

    private static PersistentRun made(PersistentRun run) throws Exception {
        Experiment experiment = Experiment.parse(
                "workers = 1, problem.type = quadratic, method.type = gd, keep { every = 4, best = loss }",
                "test",
                Path.of(""),
                List.of());
        Trial trial = Trial.of(experiment).withLog();
        run.make(text -> new Program(
                1,
                false,
                new TreeMap<>(),
                trial,
                RunOutline.of(trial),
                InjectedFaults.NONE,
                Durable.Mode.STRICT,
                true));
        return run;
    }

    /** Its two chunks have the round. */
    private static Report.ModelFile model(int round) {
        return new Report.ModelFile(round, Chunks.of(List.of(new byte[] {(byte) round}, new byte[] {(byte) round, 0})));
    }

    private static List<Report> stored(PersistentRun run, long after) throws IOException {
        List<Report> reports = new ArrayList<>();
        try (ReportSubscribers.PastReports past = run.reportedAfter(after, false)) {
            for (Report report = past.next(); report != null; report = past.next()) {
                reports.add(report);
            }
        }
        return reports;
    }

    private static List<Report> models(PersistentRun run, long after) throws IOException {
        return stored(run, after).stream()
                .filter(Report.ModelFile.class::isInstance)
                .toList();
    }

    @Test
    void aClientThatWasAwayFindsTheLastLinesOfALongOutput() throws Exception {
        PersistentRun run = made(PersistentRun.create(SESSION, "name = test", 1, states));
        for (int megabyte = 0; megabyte < 20; megabyte++) {
            RunEvent lines = new RunEvent.Output(("x".repeat(1023) + "\n").repeat(1024) + megabyte + "\n");
            run.offer(new Report.Script(0, 1, lines), false, ReportQuota.Audience.NOBODY, (report, number) -> {});
        }
        Report end = new Report.Finished(Report.Outcome.FAILED, "lost", new double[0]);
        run.offer(end, false, ReportQuota.Audience.NOBODY, (report, number) -> {});

        List<Report> stored = stored(run, -1);
        run.close(PersistentRun.Retention.NOTHING);

        assertThat(stored).hasSize(18);
        assertThat(((Report.Script) stored.get(16)).event().text())
                .startsWith("[Laconic has left out")
                .endsWith("x\n19\n");
    }

    @Test
    void retainedModelsOutliveTheServerAndOthersAreRemoved() throws Exception {
        PersistentRun first = made(PersistentRun.create(SESSION, "name = test", 1, states));
        for (int round = 0; round < LOSSES.length; round++) {
            first.report(model(round));
            first.report(new Report.Evaluated(new Row().set(Column.ROUND, round).set(Column.LOSS, LOSSES[round])));
            first.persist(new Durable(true, round, first.hub().save()), 0, 0);
        }
        first.report(model(12)); // of a round that is lost with the server
        first.close(PersistentRun.Retention.STATE);

        PersistentRun second = made(PersistentRun.open(SESSION, states, false));

        assertThat(models(second, -1)).containsExactly(model(2), model(4), model(8), model(9));
        assertThat(models(second, 4)).containsExactly(model(8), model(9));
        assertThat(states.resolve("0000000000000007").toFile().list((folder, name) -> name.startsWith("model")))
                .containsExactlyInAnyOrder("model-2", "model-4", "model-8", "model-9");
        second.close(PersistentRun.Retention.NOTHING);
        assertThat(states).isEmptyDirectory();
    }

    @Test
    void theNextServersClockBeginsAtTheLastProgress() throws Exception {
        PersistentRun first = made(PersistentRun.create(SESSION, "name = test", 1, states));
        first.persist(new Durable(true, 0, first.hub().save()), 2_000_000_000L, 0);
        first.report(new Report.Script(1, 40, LoopProgress.parse("141,0,20,,,,0.5,,,0.25,1,0,0,0,5,,,1\n")));
        first.close(PersistentRun.Retention.STATE);

        PersistentRun next = PersistentRun.open(SESSION, states, false);
        next.close(PersistentRun.Retention.STATE);

        assertThat(next.nanos()).isEqualTo(141_000_000_000L);
    }
}
