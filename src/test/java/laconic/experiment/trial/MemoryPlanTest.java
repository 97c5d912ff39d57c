package laconic.experiment.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.node.slice.SliceLayout;
import laconic.script.choice.AutomaticChoice;
import laconic.script.choice.ServerRule;
import org.junit.jupiter.api.Test;

/** Tests the estimate of the memory that a script's model needs, computed from its layers alone. */
class MemoryPlanTest {

    private static final long GB = 1_000_000_000L;

    /** 10 bytes a parameter for the server and 20 for each worker. */
    private static final MemoryPlan PLAN = new MemoryPlan(
            100_000_000, 0, 8, true, new MemoryPlan.Need(10, 10, 10), new MemoryPlan.Need(20, 20, 20), 0, false);

    private static final String AUTOMATIC = """
            local { steps = auto, delay = auto }, fragments = auto, range = 2096000
            slice-shares = [1, 0], problem.loop = true, precision.model = float32, evaluate.send-model = false
            """;

    private static Trial trial(String size, String more) {
        String text = "workers = 2, local.steps = 4, problem { type = process, script = a.py, layers = [\"w " + size
                + "\"] }\n" + more;
        return Trial.of(Experiment.parse(text, "test", Path.of(""), List.of()), null, null);
    }

    /**
     * Server: model, replica 16; downlink 4; two uplinks 8; for a lagging worker 8, a returning one 8. Worker: replica 8; displacement 4;
     * messages 8; state received on return 16. Then 8 % and 0.3 GB more.
     */
    @Test
    void averagingNeedsWhatItsVectorsAndMessagesTake() {
        assertThat(trial("1000x100000", "range = 1000000, method.type = sgd").notes())
                .contains(
                        "memory = about 5.1 GB on the server or coordinator, and 4.2 GB for each worker besides its script");
    }

    /** A worker has 8 bytes a parameter and shares 4 with its loop. The server has 16, and messages take 0.3. Then 8 % and 0.3 GB more. */
    @Test
    void aRunWithOneSliceNamesTheNeedOfBothKindsOfMachine() {
        String keys = "range = 1000000, fragments = 8, slice-shares = [1, 0], problem.loop = true\n"
                + new AutomaticChoice(1, 8, 1).method(ServerRule.SPLIT);

        assertThat(trial("1000x100000", keys).notes())
                .contains(
                        "memory = about 3.4 GB for a worker that serves the widest slice, and 1.6 GB for one that serves none,"
                                + " besides the script");
    }

    /** The model takes 4 bytes a parameter, and the server 4.6 more. Then 8 %, and 0.3 GB for Java. */
    @Test
    void sevenBillionParametersGetLongerRanges() {
        Trial trial = trial("2000000x3500", AUTOMATIC);

        assertThat(trial.dimension()).isEqualTo(7_000_000_000L);
        assertThat(trial.notes())
                .anyMatch(note ->
                        note.startsWith("memory = about 30.5 GB on each machine besides the script, and 34.8 GB more"));
        assertThat(RangeRules.defaultRange(7_000_000_000L)).isEqualTo(2_096_000);
    }

    @Test
    void aMethodWithoutRangesNamesItsLimit() {
        assertThatThrownBy(() -> trial("1000000x2300", "evaluate.send-model = false, method.type = d-psgd"))
                .hasMessageStartingWith("the model has 2300000000 parameters, but d-psgd holds it in one array");
    }

    @Test
    void aRunThatFitsIsNotRefused() {
        PLAN.check(true, 2, true, new MemoryPlan.Scripts(2, GB), 6 * GB, 8 * GB);

        assertThatThrownBy(() -> PLAN.check(true, 3, true, new MemoryPlan.Scripts(3, GB), 6 * GB, 8 * GB))
                .isInstanceOf(BadInputException.class);
    }

    @Test
    void refusalOfASmallHeapNamesTheOption() {
        assertThatThrownBy(() -> PLAN.check(true, 2, true, MemoryPlan.Scripts.NONE, 4 * GB, 64 * GB))
                .hasMessage(
                        "100000000 parameters need 5.7 GB here for the server and 2 workers, but Java may take 4.0 GB: "
                                + "JDK_JAVA_OPTIONS=-Xmx6g allows enough; now there is room for 1 worker, or for about 68 million parameters");
    }

    @Test
    void refusalOfASmallMachineNamesWhatFits() {
        assertThatThrownBy(() -> PLAN.check(false, 8, false, new MemoryPlan.Scripts(8, 3 * GB / 2), 13 * GB, 16 * GB))
                .hasMessage(
                        "100000000 parameters need 17.6 GB here for 8 workers, and 8.0 GB for the scripts, but this machine has 16.0 GB; now "
                                + "there is room for 4 workers, or for about 62 million parameters");
    }

    @Test
    void aMethodWithoutRangesIsRefusedBeforeItsMessagesAreTooLong() {
        assertThatThrownBy(() -> trial("1000x600000", "evaluate.send-model = false, method.type = d-psgd"))
                .hasMessageContaining("range is needed for 600000000 parameters")
                .hasMessageContaining("contradicts method.type = d-psgd");
    }

    /** Its experiment.conf has the layers and no range. Nor does it say that workers hold the model. */
    @Test
    void aRunOfAnEarlierReleaseStaysAsItWas() {
        assertThat(trial("1000x10001", "method.type = sgd").experiment().text()).doesNotContain("range", "send-model");
    }

    /** 4 bytes more for each of 10^8 parameters, and 8 %: 0.432 GB. Messages have float64 in both runs. */
    @Test
    void aFloat64LoopNeedsFourBytesMore() {
        String loop = "range = 1000000, method.type = sgd, precision.wire = float64, problem.loop = true";

        assertThat(trial("1000x100000", loop).notes()).anyMatch(note -> note.contains(" 5.1 GB for each worker"));
        assertThat(trial("1000x100000", loop + ", problem.float64 = true").notes())
                .anyMatch(note -> note.contains(" 5.5 GB for each worker"));
    }

    /** Two workers need 4 GB and 0.2 GB of scratch arrays, of which 0.8 GB are shared. */
    @Test
    void theSharedVectorCountsAgainstTheMachineAndNotTheHeap() {
        MemoryPlan loops = new MemoryPlan(PLAN.dimension(), 0, 8, true, PLAN.server(), PLAN.worker(), 4, false);

        loops.check(false, 2, false, MemoryPlan.Scripts.NONE, 3_400_000_000L, 4_200_000_000L);

        assertThatThrownBy(() -> loops.check(false, 2, false, MemoryPlan.Scripts.NONE, 3_300_000_000L, 64 * GB))
                .hasMessageContaining("but Java may take 3.3 GB");
        assertThatThrownBy(() -> loops.check(false, 2, false, MemoryPlan.Scripts.NONE, 64 * GB, 4 * GB))
                .hasMessageContaining("but this machine has 4.0 GB");
    }

    /** A worker needs 2.2 GB with its scratch arrays, and its share of the server's 1 GB. */
    @Test
    void aWorkerNeedsRoomForItsOwnSliceOnly() {
        MemoryPlan sliced = new MemoryPlan(PLAN.dimension(), 4 / 3.0, 3, true, PLAN.server(), PLAN.worker(), 0, false);
        SliceLayout layout = SliceLayout.of(List.of(3L, 1L, 0L));
        long[] needs = {2_950_000_000L, 2_450_000_000L, 2_200_000_000L};

        for (int worker = 0; worker < needs.length; worker++) {
            MemoryPlan here = sliced.hosting(List.of(worker), layout);
            long need = needs[worker];
            here.check(false, 1, false, MemoryPlan.Scripts.NONE, need + 1000, 64 * GB);
            assertThatThrownBy(() -> here.check(false, 1, false, MemoryPlan.Scripts.NONE, need - 1000, 64 * GB))
                    .isInstanceOf(BadInputException.class);
        }
    }

    @Test
    void aLoopsMachineWithoutAShareMustHaveRoomToServeAfterARestart() {
        MemoryPlan plan = new MemoryPlan(
                1_000_000_000,
                Double.POSITIVE_INFINITY,
                2,
                true,
                new MemoryPlan.Need(8, 8, 30),
                new MemoryPlan.Need(8, 8, 30),
                4,
                true);

        plan.check(false, 1, false, MemoryPlan.Scripts.NONE, 13 * GB, 18 * GB);

        assertThatThrownBy(() -> plan.check(false, 1, false, MemoryPlan.Scripts.NONE, 13 * GB, 17_000_000_000L))
                .hasMessageContainingAll("need 17.6 GB", "has 17.0 GB");
    }

    @Test
    void aLoopsOwnMemoryCountsBesideOnlyTheSlicesThatItsMachineServes() {
        MemoryPlan.Need need = new MemoryPlan.Need(8, 8, 30);
        MemoryPlan serving = new MemoryPlan(25_000_000, 1, 3, true, need, need, 4, true);
        MemoryPlan other = new MemoryPlan(25_000_000, Double.POSITIVE_INFINITY, 3, true, need, need, 4, true);

        other.checkWithLoops(false, 1, 650_000_000, 1L << 30);
        assertThatThrownBy(() -> serving.checkWithLoops(false, 1, 650_000_000, 1L << 30))
                .hasMessageContainingAll("at least 1.2 GB", "650 MB for the scripts", "1024 MiB");
    }
}
