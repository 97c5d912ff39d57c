package laconic.command;

import static laconic.experiment.FaultsConfig.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import laconic.Seeds;
import laconic.actor.host.EmbeddedRun;
import laconic.actor.host.InjectedFaults;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.experiment.Catalogue;
import laconic.experiment.Entry;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;
import laconic.experiment.FaultsConfig.Crash;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.EndingGradients;
import laconic.node.GlobalSnapshot;
import laconic.node.NodeFactory;
import laconic.node.Odds;
import laconic.node.Report;
import laconic.node.Row;
import laconic.simulator.Network;
import laconic.simulator.Simulator;
import laconic.store.Checkpoint;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a run resumed from any snapshot ends with the rows, counts and model of the uninterrupted run. */
class ResumeTest {

    @TempDir
    private Path directory;

    private static final String TEXT = """
            workers = 4
            problem { type = least-squares, data { type = synthetic, rows = 80, features = 8 }, batch = 5 }
            method { type = gd }
            evaluate { every = 2 }
            durability { every = 1 }
            stop { rounds = 24 }
            optimum = none
            """;
    private static final Network NETWORK = new Network(3_000_000, 1e6, 2e6, 1_000_000, 0.3, 9, Odds.NONE);

    static Stream<String> all() {
        return Catalogue.entries(Catalogue.Section.METHODS).stream().map(Entry::name);
    }

    static Stream<String> methods() {
        return all().filter(name -> !Experiment.parse(TEXT, "resume", Path.of(""), Catalogue.exampleOverrides(name))
                .gossips());
    }

    @ParameterizedTest
    @MethodSource("all")
    void resumesFromEverySnapshot(String method) throws DecodeException {
        check(Trial.of(Experiment.parse(TEXT, "resume", Path.of(""), Catalogue.exampleOverrides(method))), 10);
    }

    @Test
    void continuesWithOneSumOfAllNeighbours() throws DecodeException {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides("choco-sgd"));
        overrides.add("method.replicas=three-vectors");
        check(Trial.of(Experiment.parse(TEXT, "resume", Path.of(""), overrides)), 10);
    }

    @ParameterizedTest
    @MethodSource("methods")
    void continuesWhereOnlySomeAreAsked(String method) throws DecodeException {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
        overrides.add("participation.fraction=0.4");
        Experiment experiment;
        try {
            experiment = Experiment.parse(TEXT, "resume", Path.of(""), overrides);
            Trial.of(experiment);
        } catch (laconic.experiment.BadInputException e) {
            return; // the method needs everyone
        }
        check(Trial.of(experiment), 20);
    }

    private static Trial sliced(String method, String... more) {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
        overrides.add("slices=3");
        overrides.addAll(List.of(more));
        return Trial.of(Experiment.parse(TEXT, "resume", Path.of(""), overrides));
    }

    /** Slices pause while the hub takes a checkpoint. */
    @ParameterizedTest
    @ValueSource(strings = {"ef21", "double-squeeze"})
    void continuesInSlices(String method) throws DecodeException {
        check(sliced(method), 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ef21", "double-squeeze"})
    void continuesAfterASliceHasMovedAndReturned(String method) throws DecodeException {
        Trial trial = sliced(method, "participation.lost=leave", "stop.rounds=40");
        List<GlobalSnapshot> snapshots = new ArrayList<>();
        List<Report> whole = new ArrayList<>();
        simulator(trial.withCheckpoints(), List.of(new Crash(1, 40_000_000, 90_000_000)), whole)
                .onSnapshot(snapshots::add)
                .run();
        snapshots.removeIf(each -> each.states().contains(SavedState.NOTHING)); // A run stores only whole snapshots.

        assertThat(whole.toString())
                .contains("returns to worker 1 in round " + snapshots.get(0).round());
        for (GlobalSnapshot snapshot : snapshots) {
            List<Report> rest = new ArrayList<>();
            simulator(trial, rest).from(snapshot).run();
            assertThat(rest).noneMatch(Report.Incident.class::isInstance);
            assertThat(rest.get(rest.size() - 1)).isEqualTo(whole.get(whole.size() - 1));
        }
    }

    /** Its last uplink was empty. */
    @ParameterizedTest
    @ValueSource(strings = {"diana", "choco-sgd"})
    void continuesWhereAWorkerHasLeft(String method) throws DecodeException {
        Trial trial = Trial.of(Experiment.parse(TEXT, "resume", Path.of(""), Catalogue.exampleOverrides(method)));
        NodeFactory nodes = EndingGradients.in(trial.withCheckpoints().retryingAfter(10_000_000_000L), Map.of(1, 6L));
        List<GlobalSnapshot> snapshots = new ArrayList<>();
        List<Report> whole = new ArrayList<>();
        NETWORK.simulator(trial.n(), List.of(), 1, nodes, whole::add)
                .onSnapshot(snapshots::add)
                .run();
        for (GlobalSnapshot snapshot : snapshots) {
            List<Report> rest = new ArrayList<>();
            NETWORK.simulator(trial.n(), List.of(), 1, nodes, rest::add)
                    .from(snapshot)
                    .run();
            assertThat(rest.get(rest.size() - 1)).isEqualTo(whole.get(whole.size() - 1));
        }
        assertThat(snapshots.get(snapshots.size() - 1).round()).isGreaterThan(method.equals("diana") ? 20 : 3);
    }

    /** Only the slices' hub crashes. They continue with its successor from wherever they were. */
    @ParameterizedTest
    @ValueSource(longs = {5, 30, 61, 87})
    void hubOfSlicesReturns(long milliseconds) {
        Trial trial = sliced("diana");
        List<Report> whole = new ArrayList<>();
        logged(trial, List.of(), whole);
        List<Report> pieces = new ArrayList<>();
        Crash hub = new Crash(SERVER, milliseconds * 1_000_000, milliseconds * 1_000_000 + 50_000_000);
        logged(trial, List.of(hub), pieces);
        assertThat(timeless(pieces, -1).stream().distinct()).isEqualTo(timeless(whole, -1));
        assertThat(pieces.get(pieces.size() - 1)).isEqualTo(whole.get(whole.size() - 1));
    }

    private static Trial accelerated(String method) {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
        overrides.addAll(List.of(
                "participation.fraction=0.6",
                "method.step={ type = cosine, size = 0.05, rounds = 24 }",
                "method.momentum=0.9",
                "method.nesterov=true"));
        return Trial.of(Experiment.parse(TEXT, "resume", Path.of(""), overrides));
    }

    /** The server's momentum is part of its state. */
    @ParameterizedTest
    @ValueSource(strings = {"gd", "ef21", "ef-sgd", "marina-p"})
    void continuesWithTheServersMomentum(String method) throws DecodeException {
        check(accelerated(method), 20);
    }

    /** A server that comes back with its log makes the logged rounds' steps again, momentum and all. */
    @ParameterizedTest
    @ValueSource(strings = {"gd", "ef21"})
    void serverReturnsWithItsMomentum(String method) {
        Trial trial = accelerated(method);
        List<Report> whole = new ArrayList<>();
        logged(trial, List.of(), whole);
        List<Report> pieces = new ArrayList<>();
        Crash server = new Crash(SERVER, 100_000_000, 150_000_000);
        logged(trial, List.of(server), pieces);
        assertThat(timeless(pieces, -1).stream().distinct()).isEqualTo(timeless(whole, -1));
        assertThat(pieces.get(pieces.size() - 1)).isEqualTo(whole.get(whole.size() - 1));
    }

    /** After peers have restarted, snapshots are of later epochs, in which some edges have just been reset. */
    @ParameterizedTest
    @ValueSource(strings = {"choco-sgd", "d-psgd", "dcd-psgd", "ecd-psgd"})
    void continuesInALaterEpoch(String method) throws DecodeException {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
        overrides.add("stop.rounds=40");
        Trial trial = Trial.of(Experiment.parse(TEXT, "resume", Path.of(""), overrides));
        List<Crash> crashes = List.of(new Crash(1, 40_000_000, 70_000_000), new Crash(3, 100_000_000, 130_000_000));
        List<GlobalSnapshot> snapshots = new ArrayList<>();
        List<Report> whole = new ArrayList<>();
        simulator(trial.withCheckpoints(), crashes, whole)
                .onSnapshot(snapshots::add)
                .run();
        List<Row> rows = rows(whole, -1);
        long epoch = rows.get(rows.size() - 1).count(Column.EPOCH);
        assertThat(epoch).isPositive();
        int later = 0;
        for (GlobalSnapshot snapshot : snapshots) {
            List<Report> rest = new ArrayList<>();
            Row at = rows.stream()
                    .filter(row -> row.round() == snapshot.round())
                    .findFirst()
                    .orElseThrow();
            if (at.count(Column.EPOCH) == epoch) {
                later++;
                simulator(trial, rest).from(snapshot).run();
                assertThat(timeless(rest, snapshot.round())).isEqualTo(timeless(whole, snapshot.round()));
                assertThat(rest.get(rest.size() - 1)).isEqualTo(whole.get(whole.size() - 1));
            }
        }
        assertThat(later).isGreaterThan(1);
    }

    /** A neighbour that retried may hold increments of ticks after the one at which all pause. */
    @ParameterizedTest
    @CsvSource({
        "choco-sgd, one-peer-exponential",
        "d-psgd, one-peer-exponential",
        "deep-squeeze, one-peer-exponential",
        "choco-sgd, random-matching",
        "d-psgd, random-matching",
        "deep-squeeze, random-matching"
    })
    void continuesWhereTheGraphChangesAndMessagesAreLost(String method, String topology) throws DecodeException {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
        overrides.addAll(List.of("workers=8", "topology={ type = " + topology + " }", "stop.rounds=30"));
        if (!method.equals("d-psgd")) {
            overrides.add("method.consensus-step=0.2");
        }
        Trial trial = Trial.of(Experiment.parse(TEXT, "resume", Path.of(""), overrides));
        for (long seed = 1; seed <= Seeds.of(8); seed++) {
            List<GlobalSnapshot> snapshots = new ArrayList<>();
            List<Report> whole = new ArrayList<>();
            lossy(trial, seed, whole).onSnapshot(snapshots::add).run();
            assertThat(snapshots).hasSizeGreaterThan(10);
            for (GlobalSnapshot snapshot : snapshots) {
                List<Report> rest = new ArrayList<>();
                lossy(trial, seed, rest).from(snapshot).run();
                assertThat(rest.get(rest.size() - 1))
                        .as("seed %d, from the cut after round %d", seed, snapshot.round())
                        .isEqualTo(whole.get(whole.size() - 1));
            }
        }
    }

    private static Simulator lossy(Trial trial, long seed, List<Report> reports) {
        return NETWORK.withFaults(0.2, 0.1, 0.1)
                .simulator(
                        trial.n(), List.of(), seed, trial.withCheckpoints().retryingAfter(50_000_000L), reports::add);
    }

    /** With a log, only the coordinator crashes. The peers, one of them restarted, continue with its successor. */
    @Test
    void coordinatorReturnsInALaterEpoch() {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides("choco-sgd"));
        overrides.add("stop.rounds=80");
        Trial trial = Trial.of(Experiment.parse(TEXT, "resume", Path.of(""), overrides));
        Crash peer = new Crash(1, 40_000_000, 70_000_000);
        List<Report> whole = new ArrayList<>();
        logged(trial, List.of(peer), whole);
        assertThat(rows(whole, 79).get(0).count(Column.EPOCH)).isPositive();
        List<Report> pieces = new ArrayList<>();
        Crash hub = new Crash(SERVER, 600_000_000, 650_000_000);
        logged(trial, List.of(peer, hub), pieces);
        assertThat(pieces.get(pieces.size() - 1)).isEqualTo(whole.get(whole.size() - 1));
    }

    private static List<Row> rows(List<Report> reports, long after) {
        return reports.stream()
                .filter(Report.Evaluated.class::isInstance)
                .map(report -> ((Report.Evaluated) report).row())
                .filter(row -> row.round() > after)
                .toList();
    }

    private static List<Double> membership(Row row) {
        return Column.ALL.stream()
                .filter(column -> column.compareTo(Column.LIVE_PEERS) >= 0)
                .map(column -> row.get(column))
                .toList();
    }

    private static List<List<Object>> timeless(List<Report> reports, long after) {
        return rows(reports, after).stream()
                .map(row -> List.of(timeless(new Report.Evaluated(row)), membership(row)))
                .toList();
    }

    @Test
    void mcmContinuesAfterAStopAtAnyMoment() throws Exception {
        continuesAfterAStopAtAnyMoment("mcm");
    }

    /** Actors that stop at any report resume from the disk, as often as needed. The simulator resumes each other method. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"mcm", "ef21", "marina", "choco-sgd"})
    void continuesAfterAStopAtAnyMoment(String method) throws Exception {
        continuesAfterAStopAtAnyMoment(method, "stop.rounds=100");
    }

    @Test
    void slicesContinueAfterAStopAtAnyMoment() throws Exception {
        continuesAfterAStopAtAnyMoment("ef21", "stop.rounds=100", "slices=3");
    }

    @Test
    void slicesWithSharesContinueAfterAStopAtAnyMoment() throws Exception {
        continuesAfterAStopAtAnyMoment("ef21", "stop.rounds=100", "workers=3", "slice-shares=[3, 0, 1]");
    }

    private void continuesAfterAStopAtAnyMoment(String method, String... more) throws Exception {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
        overrides.addAll(List.of(more));
        Trial trial = Trial.of(Experiment.parse(TEXT, "resume", Path.of(""), overrides));
        List<Report> whole = new ArrayList<>();
        EmbeddedRun.run(trial.n(), trial, whole::add);
        List<Report> pieces = new ArrayList<>();
        Random random = new Random(method.hashCode());
        int stops = 0;
        for (boolean ended = false; !ended; stops++) {
            int left = stops < 20 ? 1 + random.nextInt(60) : Integer.MAX_VALUE;
            try (Checkpoint checkpoint = Checkpoint.open(directory.resolve("checkpoint"), "test", trial.n() + 1)) {
                long round = checkpoint.newest().map(GlobalSnapshot::round).orElse(-1L);
                pieces.removeIf(report -> after(report, round));
                ended = runs(trial, pieces, left, checkpoint);
            }
        }
        assertThat(pieces.stream().map(ResumeTest::timeless))
                .containsExactlyElementsOf(
                        whole.stream().map(ResumeTest::timeless).toList());
    }

    private static boolean runs(Trial trial, List<Report> into, int most, Checkpoint checkpoint) throws Exception {
        int[] left = {most};
        try {
            EmbeddedRun.run(
                    trial.n(),
                    trial.withCheckpoints(),
                    List.of(),
                    report -> {
                        if (left[0]-- == 0) {
                            throw new Killed();
                        }
                        into.add(report);
                    },
                    checkpoint,
                    InjectedFaults.NONE);
            return true;
        } catch (Killed e) {
            return false;
        }
    }

    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static void check(Trial trial, int minSnapshots) throws DecodeException {
        List<GlobalSnapshot> snapshots = new ArrayList<>();
        List<Report> whole = new ArrayList<>();
        simulator(trial, whole).onSnapshot(snapshots::add).run();
        assertThat(snapshots).hasSizeGreaterThanOrEqualTo(minSnapshots);
        for (GlobalSnapshot snapshot : snapshots) {
            List<Report> rest = new ArrayList<>();
            simulator(trial, rest).from(snapshot).run();
            assertThat(rest.stream().map(ResumeTest::timeless))
                    .as("from the cut after round %d", snapshot.round())
                    .containsExactlyElementsOf(whole.stream()
                            .filter(report -> after(report, snapshot.round()))
                            .map(ResumeTest::timeless)
                            .toList());
        }
    }

    private static Simulator simulator(Trial trial, List<Report> reports) {
        return simulator(trial.withCheckpoints(), List.of(), reports);
    }

    private static Simulator simulator(Trial trial, List<Crash> crashes, List<Report> reports) {
        return NETWORK.simulator(trial.n(), crashes, 1, trial.retryingAfter(10_000_000_000L), reports::add);
    }

    /** A run whose server logs to a disk. */
    private static void logged(Trial trial, List<Crash> crashes, List<Report> reports) {
        Trial persistent = trial.withLog().retryingAfter(10_000_000_000L);
        FaultsConfig.Disk disk = new FaultsConfig.Disk(1_000_000, 0);
        NETWORK.simulator(trial.n(), crashes, List.of(), Long.MAX_VALUE, disk, 1, persistent, reports::add)
                .run();
    }

    private static boolean after(Report report, long round) {
        if (report instanceof Report.RoundClosed closed) {
            return closed.round() >= round || round == 0; // a dense start comes before round 0
        }
        return !(report instanceof Report.Evaluated evaluated)
                || evaluated.row().round() > round;
    }

    private static Object timeless(Report report) {
        if (report instanceof Report.Evaluated evaluated) {
            Row row = evaluated.row();
            return List.of(
                    row.round(),
                    row.loss(),
                    row.gap(),
                    row.gradNormSq(),
                    row.upBits(),
                    row.downBits(),
                    row.gossipBits(),
                    row.resyncBits(),
                    row.theoryBits(),
                    row.count(Column.PARTICIPANTS),
                    row.count(Column.RESPONDERS),
                    row.resyncs(),
                    row.stalenessMax(),
                    row.consensusDistance());
        }
        return report;
    }
}
