package laconic.simulator.job;

import java.util.List;
import java.util.Optional;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.job.BackupVersion;
import laconic.job.RunCopy;

/**
 * What a simulated leader puts into a {@link RunCopy}.
 *
 * @param number is higher than that of each earlier state
 * @param parent the number of the state that this one follows; 0 for none
 * @param nanos the run's clock
 * @param storedAt the world's clock
 * @param former the processes of the cluster's members
 * @param bytes as the real hub has saved them
 */
public record HubState(
        long session,
        long number,
        long parent,
        long round,
        long nanos,
        long storedAt,
        List<Long> former,
        byte[] bytes) {

    /** Empty unless the run has begun. */
    static Optional<HubState> in(RunCopy copy) {
        try {
            return copy.hasBegun() ? Optional.of(Records.decode(HubState.class, copy.server())) : Optional.empty();
        } catch (DecodeException e) {
            throw new AssertionError(e);
        }
    }

    static BackupVersion versionOf(RunCopy copy) {
        HubState state = in(copy).orElseThrow();
        return new BackupVersion(state.session, state.round, state.nanos, copy.hasEnded());
    }

    byte[] encoded() {
        return Records.encode(HubState.class, this);
    }
}
