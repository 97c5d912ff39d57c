package laconic.job;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.job.election.ReplicatedEntry;
import laconic.store.RunRecord;

/**
 * The content of an election's entry: what the next leader needs, and what every machine tells its user. The components are a stored format.
 *
 * @param exitCode of a finished run
 * @param term of the leader that has the run directory
 * @param writer the machine whose trainer writes its files; empty for that of worker 0
 * @param server the hub's state, which only machines with the invitation can read; empty until the hub has stored a state
 */
public record RunCopy(
        RunRecord.State state,
        int exitCode,
        long term,
        String address,
        String directory,
        String writer,
        byte[] server) {
    public static final RunCopy NONE = new RunCopy(RunRecord.State.BEGUN, 0, 0, "", "", "", new byte[0]);

    public static RunCopy of(ReplicatedEntry entry) {
        try {
            return entry.content().length == 0 ? NONE : Records.decode(RunCopy.class, entry.content());
        } catch (DecodeException e) {
            throw unreadable();
        }
    }

    public static Failure unreadable() {
        return new Failure(Ending.badInput(
                "the machines' copy of the run cannot be read; install the same release on all machines"));
    }

    public byte[] bytes() {
        return Records.encode(RunCopy.class, this);
    }

    public boolean hasBegun() {
        return server.length > 0;
    }

    /** Whether the run has finished, was stopped, or has failed. */
    public boolean hasEnded() {
        return state != RunRecord.State.BEGUN || exitCode != 0;
    }

    public RunCopy with(RunRecord.State next, int code, byte[] nextServer) {
        return new RunCopy(next, code, term, address, directory, writer, nextServer);
    }

    public String where() {
        return directory + " on the machine at " + address;
    }
}
