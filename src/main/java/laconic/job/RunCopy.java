package laconic.job;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
 * @param removed the names whose tokens the owner has revoked
 * @param code of the leader; null if that shares none
 */
public record RunCopy(
        RunRecord.State state,
        int exitCode,
        long term,
        String address,
        String directory,
        String writer,
        byte[] server,
        List<String> removed,
        CodeVersion code) {
    public static final RunCopy NONE =
            new RunCopy(RunRecord.State.BEGUN, 0, 0, "", "", "", new byte[0], List.of(), null);

    /** The components of release c86f3c81. */
    public record Earlier(
            RunRecord.State state,
            int exitCode,
            long term,
            String address,
            String directory,
            String writer,
            byte[] server) {}

    /** The components of release 88ec26c3. */
    public record WithoutCode(
            RunRecord.State state,
            int exitCode,
            long term,
            String address,
            String directory,
            String writer,
            byte[] server,
            List<String> removed) {}

    public static RunCopy of(ReplicatedEntry entry) {
        try {
            return entry.content().length == 0 ? NONE : decode(entry.content());
        } catch (DecodeException e) {
            throw unreadable();
        }
    }

    public static RunCopy decode(byte[] bytes) throws DecodeException {
        try {
            return Records.decode(RunCopy.class, bytes);
        } catch (DecodeException e) {
            WithoutCode old = decodeEarlier(bytes);
            return new RunCopy(
                    old.state,
                    old.exitCode,
                    old.term,
                    old.address,
                    old.directory,
                    old.writer,
                    old.server,
                    old.removed,
                    null);
        }
    }

    private static WithoutCode decodeEarlier(byte[] bytes) throws DecodeException {
        try {
            return Records.decode(WithoutCode.class, bytes);
        } catch (DecodeException e) {
            Earlier old = Records.decode(Earlier.class, bytes);
            return new WithoutCode(
                    old.state, old.exitCode, old.term, old.address, old.directory, old.writer, old.server, List.of());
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

    public RunCopy with(RunRecord.State next, int nextExitCode, byte[] nextServer) {
        return new RunCopy(next, nextExitCode, term, address, directory, writer, nextServer, removed, code);
    }

    /** The same run in another leader's directory, or with another writer. */
    public RunCopy at(long nextTerm, String nextAddress, String nextDirectory, String nextWriter) {
        return new RunCopy(state, exitCode, nextTerm, nextAddress, nextDirectory, nextWriter, server, removed, code);
    }

    public RunCopy removing(Collection<String> names) {
        List<String> all =
                Stream.concat(removed.stream(), names.stream()).distinct().toList();
        return new RunCopy(state, exitCode, term, address, directory, writer, server, all, code);
    }

    /** @param leaders empty if the leader shares no code */
    RunCopy running(Optional<CodeVersion> leaders) {
        return new RunCopy(state, exitCode, term, address, directory, writer, server, removed, leaders.orElse(null));
    }

    public String where() {
        return directory + " on the machine at " + address;
    }
}
