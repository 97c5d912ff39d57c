package laconic.experiment.trial;

import java.util.concurrent.atomic.AtomicBoolean;
import laconic.node.Durable;
import laconic.node.RetryBounds;

/**
 * What the host of a trial decides, and not its experiment.
 *
 * @param durability when the hub stores its state
 * @param storage where the workers store their state
 * @param cancelled set by {@link Trial#cancelSoon}, and shared by all copies of a trial
 */
record HostChoices(RetryBounds retry, Durable.Policy durability, WorkerStorage storage, AtomicBoolean cancelled) {

    /** For a host without a disk. */
    static HostChoices of(RetryBounds retry) {
        return new HostChoices(retry, Durable.Policy.NONE, WorkerStorage.NONE, new AtomicBoolean());
    }

    HostChoices with(RetryBounds other) {
        return new HostChoices(other, durability, storage, cancelled);
    }

    HostChoices with(Durable.Policy other) {
        return new HostChoices(retry, other, storage, cancelled);
    }

    HostChoices with(WorkerStorage other) {
        return new HostChoices(retry, durability, other, cancelled);
    }
}
