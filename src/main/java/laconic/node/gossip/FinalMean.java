package laconic.node.gossip;

import java.util.List;
import java.util.Objects;
import laconic.math.Ranges;
import laconic.node.HubModel;

/** The model of a {@link LoopCoordinatorNode}. During the run each peer's own model stands for it. At the end it is the peers' mean. */
final class FinalMean implements HubModel {

    private final int dimension;
    private List<PeerReply<PeerCalls.Model>> fetches = List.of();
    private Ranges mean = Ranges.NONE;

    FinalMean(int dimension) {
        this.dimension = dimension;
    }

    void fetch(List<PeerReply<PeerCalls.Model>> models, Runnable whenDone) {
        fetches = models;
        models.forEach(each -> each.whenDone(() -> {
            if (models.stream().allMatch(PeerReply::isDone)) {
                whenDone.run();
            }
        }));
    }

    boolean isRequested() {
        return !fetches.isEmpty();
    }

    /** Averages the models that have arrived, in the order of the peers. Returns null if none has. */
    Spread average() {
        var models = fetches.stream()
                .map(PeerReply::value)
                .filter(Objects::nonNull)
                .map(PeerCalls.Model::addTo)
                .toList();
        if (models.isEmpty()) {
            return null;
        }
        double[] values = new double[dimension];
        mean = Ranges.of(values);
        return Spread.of(models, values);
    }

    @Override
    public Ranges ranges() {
        return mean;
    }

    @Override
    public boolean isCommon() {
        return mean.length() > 0;
    }

    @Override
    public boolean isHeldBy(int node) {
        return !isCommon();
    }
}
