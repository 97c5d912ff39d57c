package laconic.job.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.node.Report;
import laconic.node.event.Gpus;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.WorkerNames;
import laconic.report.metrics.LiveRun;
import laconic.report.metrics.RunOutline;
import laconic.report.terminal.ProgressLine;
import org.junit.jupiter.api.Test;

/** Tests the status of a run of three machines, of which {@code north} leads. */
class StatusMakerTest {
    private static final List<String> MACHINES = List.of("north", "lima", "oslo");
    private static final ProgressLine.Reading MOVING = new ProgressLine.Reading("step 40", false, List.of());

    private final LiveRun run = new LiveRun();

    private static StatusMaker maker(List<String> removed, String... others) {
        List<Attendee> here = new ArrayList<>(List.of(attendee("north", RunStatus.Role.LEADER)));
        Stream.of(others).forEach(name -> here.add(attendee(name, RunStatus.Role.WORKER)));
        return new StatusMaker("train", here, removed, List.of(), Map.of());
    }

    private static Attendee attendee(String name, RunStatus.Role role) {
        return new Attendee(
                name, 0, name, "127.0.0.1", role, role == RunStatus.Role.WORKER, true, ("at-" + name)::equals);
    }

    private TermView term(List<String> former, ProgressLine.Reading progress, boolean isEnding) {
        return new TermView(
                2, "127.0.0.1:7", Optional.empty(), 3, former, run, Optional.ofNullable(progress), isEnding);
    }

    private TermView training(int... reachable) {
        run.begins(RunOutline.unknown(3, false));
        run.hosted(
                Map.of("at-north:1", new int[] {0, 0}, "at-lima:1", new int[] {1, 1}, "at-oslo:1", new int[] {2, 2}));
        run.accept(new Report.Script(
                3,
                0,
                new WorkerNames(Map.of(
                        0, new WorkerNames.Name("north", null),
                        1, new WorkerNames.Name("lima", null),
                        2, new WorkerNames.Name("oslo", null)))));
        run.accept(new Report.Script(3, 1, new LoopProgress(List.of(line(0), line(1), line(2)))));
        run.reachable(bits(0, 1, 2));
        run.reachable(bits(reachable));
        return term(List.of(), MOVING, false);
    }

    private static LoopProgress.Line line(int worker) {
        return new LoopProgress.Line()
                .set(LoopProgress.Field.WORKER, worker)
                .set(LoopProgress.Field.STEP, 40 + worker)
                .set(LoopProgress.Field.TRAIN_LOSS, 1 + worker);
    }

    private static BitSet bits(int... workers) {
        BitSet set = new BitSet();
        IntStream.of(workers).forEach(set::set);
        return set;
    }

    @Test
    void aRunWaitsForItsMachinesAndThenStarts() {
        TermView term = term(List.of(), null, false);

        RunStatus waiting = maker(List.of(), "lima").of(term);
        RunStatus complete = maker(List.of(), "lima", "oslo").of(term);

        assertThat(waiting.state()).isEqualTo(RunStatus.State.WAITING);
        assertThat(waiting.waitsFor()).isEqualTo("1 more of its 3 machines");
        assertThat(waiting.machines()).extracting(RunStatus.Machine::state).containsOnly(RunStatus.Presence.CONNECTED);
        assertThat(complete.state()).isEqualTo(RunStatus.State.STARTING);
        assertThat(complete.waitsFor()).isNull();
    }

    @Test
    void aRestartedRunNamesTheAbsentMachinesThatMayReturn() {
        TermView term = term(MACHINES, null, false);

        assertThat(maker(List.of()).of(term).waitsFor()).isEqualTo("2 more of its 3 machines: lima, oslo");
        assertThat(maker(List.of("lima")).of(term).waitsFor()).isEqualTo("2 more of its 3 machines: oslo");
    }

    @Test
    void eachMachineHasTheNumbersOfItsWorkers() throws IOException {
        RunStatus status = maker(List.of(), "oslo", "lima").of(training(0, 1, 2));

        assertThat(status.state()).isEqualTo(RunStatus.State.TRAINING);
        assertThat(status.step()).isEqualTo(40);
        assertThat(status.loss()).isEqualTo(2);
        assertThat(status.leader()).isEqualTo(new RunStatus.Leader("north", "127.0.0.1:7", 2, null));
        assertThat(status.machines())
                .extracting("name", "workers", "step", "loss")
                .containsExactly(
                        tuple("north", List.of(0), 40L, 1.0),
                        tuple("lima", List.of(1), 41L, 2.0),
                        tuple("oslo", List.of(2), 42L, 3.0));
        assertThat(status.json()).contains("\"state\":\"training\"", "\"has_own_token\":true", "\"seconds_left\":null");
        assertThat(RunStatus.read(new ByteArrayInputStream(status.json().getBytes(UTF_8))))
                .isEqualTo(status);
    }

    @Test
    void aRunTrainsOnWithoutOneLostMachine() {
        RunStatus status = maker(List.of(), "lima").of(training(0, 1));

        assertThat(status.state()).isEqualTo(RunStatus.State.TRAINING);
        assertThat(status.machines())
                .extracting("name", "state")
                .containsExactly(
                        tuple("north", RunStatus.Presence.TRAINING),
                        tuple("lima", RunStatus.Presence.TRAINING),
                        tuple("oslo", RunStatus.Presence.LOST));
    }

    @Test
    void aRemovedMachineIsNotLostAndAReturningOneIsListedOnce() {
        Attendee returning =
                new Attendee("oslo", 0, "oslo", "127.0.0.1", RunStatus.Role.WORKER, true, true, endpoint -> false);
        var maker = new StatusMaker(
                "train",
                List.of(attendee("north", RunStatus.Role.LEADER), returning),
                List.of("lima"),
                List.of(),
                Map.of());

        assertThat(maker.of(training(0)).machines())
                .extracting("name", "state")
                .containsExactly(
                        tuple("north", RunStatus.Presence.TRAINING), tuple("oslo", RunStatus.Presence.CONNECTED));
    }

    @Test
    void belowItsQuorumARunWaitsForTheLostMachines() {
        TermView term = training(0);
        assertThat(maker(List.of()).of(term).state()).isEqualTo(RunStatus.State.TRAINING);

        run.lacksNodes(true);
        RunStatus status = maker(List.of()).of(term);

        assertThat(status.state()).isEqualTo(RunStatus.State.WAITING);
        assertThat(status.waitsFor()).isEqualTo("lima, oslo");
    }

    @Test
    void aMachineThatInstallsHasARow() {
        List<Attendee> here = List.of(attendee("north", RunStatus.Role.LEADER));
        var maker = new StatusMaker("train", here, List.of(), List.of(), Map.of("lima", "installing its packages"));

        assertThat(StatusText.lines(maker.of(term(List.of(), null, false))))
                .contains("  preparing lima: installing its packages")
                .anyMatch(line -> line.matches("  lima +- +worker +preparing .*"));
    }

    /** Oslo evaluates from 5 s on, so no round ends. The others go on, with five steps a second together. */
    @Test
    void theStepIsThatOfTheNewestReportAlsoWithoutANewRound() {
        training(0, 1, 2);
        for (int seconds : List.of(5, 20)) {
            String lines = "%d,0,%d,,,,1,,,0.5,1,0,0,0,%d,,,0.5\n%1$d,2,24,,,,1,,,0.5,1,0,0,0,%3$d,,,0.5\n";
            run.accept(new Report.Script(
                    3, 1, LoopProgress.parse(lines.formatted(seconds, 5 * seconds, seconds == 5 ? 5 : 0))));
        }

        RunStatus status = maker(List.of(), "oslo").of(term(List.of(), MOVING, false));

        assertThat(status.step()).isEqualTo(100);
        assertThat(StatusText.lines(status)).anyMatch(line -> line.matches("  oslo .* 24 \\(paused\\) +50 % .*"));
        assertThat(status.workerOf("oslo")).isEqualTo(2);
        assertThatThrownBy(() -> status.workerOf("olso")).hasMessageEndingWith("its machines are north, oslo");
    }

    @Test
    void aRunThatStandsStillNamesTheAwaitedWorker() {
        training(0, 1, 2);
        var still = new ProgressLine.Reading("no step for 20 s", true, List.of("worker 1"));

        assertThat(maker(List.of(), "lima", "oslo")
                        .of(term(List.of(), still, false))
                        .waitsFor())
                .isEqualTo("worker 1 (lima)");
    }

    @Test
    void anEndingRunWaitsForNobody() {
        training(0);

        RunStatus status = maker(List.of()).of(term(List.of(), MOVING, true));

        assertThat(status.state()).isEqualTo(RunStatus.State.ENDING);
        assertThat(status.waitsFor()).isNull();
    }

    @Test
    void aMachineWithoutATermNamesNoLeader() {
        var maker = new StatusMaker(
                "train", List.of(attendee("oslo", RunStatus.Role.STANDBY)), List.of(), List.of(), Map.of());

        RunStatus status = maker.withoutTerm(Optional.of("a majority"), false);

        assertThat(status.leader()).isNull();
        assertThat(status.waitsFor()).isEqualTo("a leader: a majority");
        assertThat(status.machines()).extracting("name").containsExactly("oslo");
        assertThat(maker.withoutTerm(Optional.empty(), false).waitsFor()).isEqualTo("an answer of its leader");
    }

    @Test
    void theTextHasARowForEachMachine() {
        assertThat(StatusText.lines(maker(List.of("rome"), "lima").of(training(0, 1))))
                .containsExactly(
                        "the run train is training",
                        "  progress  step 40",
                        "  leader    north at 127.0.0.1:7, in term 2",
                        "  removed   rome",
                        "",
                        "  machine  address    role    state     token   worker  step  share  loss   memory",
                        "  north    127.0.0.1  leader  training  common  0       40    -      1.000  -",
                        "  lima     127.0.0.1  worker  training  own     1       41    -      2.000  -",
                        "  oslo     -          worker  lost      -       2       -     -      -      -");
    }

    @Test
    void aRunWithGpusHasAColumnForThem() throws IOException {
        TermView term = training(0, 1, 2);
        run.accept(new Report.Script(
                3,
                1,
                new Gpus(Map.of(
                        0, List.of(gpu("a", 12)),
                        1,
                                List.of(
                                        gpu("b", 30),
                                        gpu("c", 50),
                                        gpu("b", 31),
                                        new Gpus.Gpu("T4", "d", 1L << 29, 15L << 30))))));

        RunStatus status = maker(List.of(), "lima", "oslo").of(term);

        assertThat(StatusText.lines(status))
                .endsWith(
                        "  machine  address    role    state     token   worker  step  share  loss   memory  gpu",
                        "  north    127.0.0.1  leader  training  common  0       40    -      1.000  -       H200, 12.0 of 140.0 GiB",
                        "  lima     127.0.0.1  worker  training  own     1       41    -      2.000  -       2 x H200, up to 50.0 of 140.0 GiB; T4, 0.5 of 15.0 GiB",
                        "  oslo     127.0.0.1  worker  training  own     2       42    -      3.000  -       -");
        assertThat(status.json())
                .contains(
                        "\"gpus\":[{\"name\":\"H200\",\"id\":\"a\",\"used_bytes\":12884901888,\"total_bytes\":150323855360}]");
        assertThat(RunStatus.read(new ByteArrayInputStream(status.json().getBytes(StandardCharsets.UTF_8))))
                .isEqualTo(status);
    }

    @Test
    void aGpuThatTwoWorkersOfAMachineShareIsListedOnce() {
        TermView term = training(0, 1, 2);
        run.hosted(Map.of("at-north:1", new int[] {0, 2}));
        run.accept(new Report.Script(
                3, 1, new Gpus(Map.of(0, List.of(gpu("a", 12)), 1, List.of(gpu("b", 5)), 2, List.of(gpu("a", 13))))));

        assertThat(maker(List.of()).of(term).machines().getFirst().gpus()).containsExactly(gpu("a", 13), gpu("b", 5));
    }

    private static Gpus.Gpu gpu(String id, long usedGib) {
        return new Gpus.Gpu("H200", id, usedGib << 30, 140L << 30);
    }

    @Test
    void theTextHasNoControlCharacterOfAnotherMachine() {
        String odd = "%s\u001b[2J\r\n\u009b\u202e";
        run.accept(new Report.Script(1, 0, new RunEvent.Warning(odd)));
        TermView term = term(List.of(odd + "x"), new ProgressLine.Reading(odd, true, List.of(odd)), false);

        assertThat(StatusText.lines(maker(List.of(odd), odd).of(term)))
                .allMatch(line -> line.matches("[ -~]*"))
                .filteredOn(line -> line.contains("%s [2J"))
                .hasSize(5);
    }

    @Test
    void aRefusedMachineIsShownWithItsCauseUntilItComesBack() {
        Refusals refusals = new Refusals();
        refusals.add(new Refusals.Refusal("lima", "lima", "no data.txt", 5));
        List<Attendee> leaving =
                List.of(attendee("north", RunStatus.Role.LEADER), attendee("lima", RunStatus.Role.WORKER));

        RunStatus status = new StatusMaker("train", leaving, List.of(), refusals.update(leaving), Map.of())
                .of(term(List.of(), null, false));

        assertThat(status.waitsFor()).isEqualTo("2 more of its 3 machines");
        assertThat(status.json())
                .containsOnlyOnce("\"lima\"")
                .contains("\"state\":\"refused\"", "\"cause\":\"no data.txt\"");
        assertThat(StatusText.lines(status)).contains("  refused   lima: no data.txt");
        Attendee back =
                new Attendee("new disk", 6, "lima", "127.0.0.1", RunStatus.Role.WORKER, true, true, endpoint -> false);
        assertThat(refusals.update(List.of(back))).isEmpty();
        assertThat(refusals.update(List.of())).isEmpty();
    }

    @Test
    void theLeaderKeepsOnlyTheNewestRefusals() {
        Refusals refusals = new Refusals();
        for (int k = 0; k < 1000; k++) {
            refusals.add(new Refusals.Refusal("", "machine-" + k / 2, "cause " + k, k));
        }

        assertThat(refusals.update(List.of()))
                .hasSize(100)
                .endsWith(new Refusals.Refusal("", "machine-499", "cause 999", 999));
    }
}
