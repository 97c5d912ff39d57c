package laconic.job.host;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.compress.coding.SavedState;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.election.ReplicatedEntry;
import laconic.network.auth.SharedInvitation;
import laconic.store.RunHead;
import laconic.store.RunLog;
import laconic.store.RunRecord;

/**
 * The content of an election's entry: what the next leader needs, and what every machine tells its user. The components are a stored format.
 *
 * @param exitCode of a finished run
 * @param term of the leader that has the run directory
 * @param writer the machine whose trainer writes its files; empty for that of worker 0
 * @param server a sealed {@link Server}; empty until the hub has stored a state
 */
public record RunCopy(
        RunRecord.State state,
        int exitCode,
        long term,
        String address,
        String directory,
        String writer,
        byte[] server) {

    static final RunCopy NONE = new RunCopy(RunRecord.State.BEGUN, 0, 0, "", "", "", new byte[0]);

    /**
     * @param members as {@code --members} gives them
     * @param command the experiment as the command gives it
     * @param former as {@link laconic.actor.member.FormerMembers#read}
     */
    public record Server(String members, String command, List<String> former, Head head, Hub hub) {

        /** Whether a machine's command means this run. Machines may differ in their number of processes. */
        boolean isOf(JoinSetup setup) {
            return members.equals(setup.asked().members().toString())
                    && (setup.asked().allowDifferent()
                            || settings(command).equals(settings(RunChoice.portable(setup.experiment()))));
        }

        /** The text is read again, so that keys which a later release has added make no difference. */
        private static Map<String, String> settings(String experiment) {
            Map<String, String> all = new TreeMap<>(
                    Experiment.values(Experiment.parse(experiment, "the stored command", Path.of(""), List.of())
                            .text()));
            all.remove("problem.processes-per-worker");
            return all;
        }

        /** @param open the bytes without their seal */
        static Server of(byte[] open) {
            try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(open))) {
                return Records.decode(Server.class, in.readAllBytes());
            } catch (IOException | DecodeException e) {
                throw unreadable(e);
            }
        }

        byte[] sealed(SharedInvitation invitation) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (DeflaterOutputStream out = new DeflaterOutputStream(bytes)) {
                out.write(Records.encode(Server.class, this));
            }
            return invitation.seal(bytes.toByteArray());
        }
    }

    /** As {@link RunHead}. */
    public record Head(long session, byte[] secret, String experiment, int membersMin, Map<String, String> contract) {

        static Head of(RunHead head) {
            return new Head(head.session(), head.secret(), head.experiment(), head.membersMin(), head.contract());
        }

        RunHead stored() {
            return new RunHead(session, secret, experiment, membersMin, new TreeMap<>(contract));
        }
    }

    /**
     * As {@link RunLog.Recovered}.
     *
     * @param state empty if it has the model, and so stays on its leader's disk
     * @param epochMillis when the run's clock showed {@code nanos}
     */
    public record Hub(byte[] state, int format, long round, long nanos, long epochMillis, long wireBytes) {

        /** @param hasRunOn whether workers have been alive ever since, so that the run's clock has not stood still */
        RunLog.Recovered recovered(boolean hasRunOn) {
            long since =
                    hasRunOn ? TimeUnit.MILLISECONDS.toNanos(Math.max(0, System.currentTimeMillis() - epochMillis)) : 0;
            return new RunLog.Recovered(
                    new SavedState(List.of(state), format), List.of(), round, nanos + since, wireBytes);
        }
    }

    static RunCopy of(ReplicatedEntry entry) {
        try {
            return entry.content().length == 0 ? NONE : Records.decode(RunCopy.class, entry.content());
        } catch (DecodeException e) {
            throw unreadable(e);
        }
    }

    private static BadInputException unreadable(Exception cause) {
        return new BadInputException(
                "the machines' copy of the run cannot be read; install the same release on all machines", cause);
    }

    byte[] bytes() {
        return Records.encode(RunCopy.class, this);
    }

    /** A keeper's copy is not sealed and has no term, because machines with a new invitation may continue it. */
    byte[] forKeeper(SharedInvitation invitation) {
        try {
            return new RunCopy(state, exitCode, 0, address, directory, "", invitation.unseal(server)).bytes();
        } catch (DecodeException e) {
            throw unreadable(e);
        }
    }

    /** As {@link #forKeeper} has written it. */
    static RunCopy ofKeeper(byte[] bytes) {
        try {
            return Records.decode(RunCopy.class, bytes);
        } catch (DecodeException e) {
            throw new BadInputException("the keeper's file backup/copy is damaged, or of a later release", e);
        }
    }

    static RunCopy fromKeeper(byte[] bytes, SharedInvitation invitation) {
        RunCopy open = ofKeeper(bytes);
        return open.with(open.state, open.exitCode, invitation.seal(open.server));
    }

    boolean hasBegun() {
        return server.length > 0;
    }

    /** Whether the run has finished, was stopped, or has failed. */
    boolean hasEnded() {
        return state != RunRecord.State.BEGUN || exitCode != 0;
    }

    Server unsealed(SharedInvitation invitation) {
        try {
            return Server.of(invitation.unseal(server));
        } catch (DecodeException e) {
            throw unreadable(e);
        }
    }

    RunCopy with(RunRecord.State next, int code, byte[] sealed) {
        return new RunCopy(next, code, term, address, directory, writer, sealed);
    }

    String where() {
        return directory + " on the machine at " + address;
    }
}
