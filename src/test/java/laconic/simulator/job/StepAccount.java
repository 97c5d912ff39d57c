package laconic.simulator.job;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import laconic.node.Report;
import laconic.node.event.RunEvent;
import laconic.node.event.SiteTable;

/** The third invariant: each step is trained, or counted with its cause. The causes are a lost worker, an absent site and a lost slice. */
final class StepAccount {

    private final World world;
    private final List<RunEvent.SliceLost> lostSlices = new ArrayList<>();

    StepAccount(World world) {
        this.world = world;
    }

    void onSliceLost(RunEvent.SliceLost lost) {
        lostSlices.add(lost);
    }

    /** No round would take such steps, and no failure would explain their loss. The first hand may answer a note from before the removal. */
    void onDealtAfterRemoval(int hands) {
        world.story.require(hands <= 1, "a removed worker is dealt steps");
    }

    /** @param events of the hub that has ended the run */
    void check(Report.ModelFile model, List<RunEvent> events) {
        if (model == null || model.round() == 0) {
            world.story.require(false, "the run has finished without a model");
            return;
        }
        int[] missing = Scripts.stepsWith(model.numbers(), world.scripts.steps, times -> times < 1)
                .filter(step -> !wasInLostSlice(step))
                .toArray();
        long lost = 0;
        long skipped = 0;
        for (RunEvent event : events) {
            if (event instanceof RunEvent.Untrained untrained) {
                lost = untrained.lost() + untrained.leftOut();
            } else if (event instanceof SiteTable table) {
                skipped = table.sites().stream()
                        .map(SiteTable.Site::skipped)
                        .filter(Objects::nonNull)
                        .reduce(0L, Long::sum);
            }
        }
        world.story.require(
                missing.length <= lost + skipped,
                "the model lacks the steps " + Arrays.toString(missing) + ", but " + lost + " are counted as lost, and "
                        + skipped + " as skipped");
    }

    /** A lost slice takes along the rounds that its successor lacks, and the warning names those rounds. */
    private boolean wasInLostSlice(int step) {
        long round = world.scripts.sentIn[Scripts.coordinate(step, world.scripts.dimension)];
        return lostSlices.stream().anyMatch(lost -> lost.modelRound() <= round && round <= lost.round());
    }
}
