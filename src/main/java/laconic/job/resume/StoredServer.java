package laconic.job.resume;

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
import laconic.experiment.Experiment;
import laconic.job.BackupVersion;
import laconic.job.RunCopy;
import laconic.job.setup.JoinSetup;
import laconic.network.auth.SharedInvitation;
import laconic.store.RunHead;
import laconic.store.RunLog;

/**
 * What a {@link RunCopy} has of its server, under the invitation's seal. The components are a stored format.
 *
 * @param members as {@code --members} gives them
 * @param command the experiment as the command gives it
 * @param former as {@link laconic.actor.member.FormerMembers#read}
 */
public record StoredServer(String members, String command, List<String> former, Head head, Hub hub) {

    /** As {@link RunHead}. */
    public record Head(long session, byte[] secret, String experiment, int membersMin, Map<String, String> contract) {
        public static Head of(RunHead head) {
            return new Head(head.session(), head.secret(), head.experiment(), head.membersMin(), head.contract());
        }

        public RunHead stored() {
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
        public static Hub of(RunLog.Recovered stored, boolean isMovable) {
            return new Hub(
                    isMovable ? stored.state().chunks().toBytes() : new byte[0],
                    stored.state().format(),
                    stored.round(),
                    stored.nanos(),
                    System.currentTimeMillis(),
                    stored.wireBytes());
        }

        /** @param hasRunOn whether workers have been alive ever since, so that the run's clock has not stood still */
        public RunLog.Recovered recovered(boolean hasRunOn) {
            long since =
                    hasRunOn ? TimeUnit.MILLISECONDS.toNanos(Math.max(0, System.currentTimeMillis() - epochMillis)) : 0;
            return new RunLog.Recovered(
                    new SavedState(List.of(state), format), List.of(), round, nanos + since, wireBytes);
        }
    }

    /** Of a copy that has begun. */
    public static StoredServer of(RunCopy copy, SharedInvitation invitation) {
        return ofOpen(unsealed(copy, invitation));
    }

    /** The bytes of a copy's server, without their seal. */
    public static byte[] unsealed(RunCopy copy, SharedInvitation invitation) {
        try {
            return invitation.unseal(copy.server());
        } catch (DecodeException e) {
            throw RunCopy.unreadable();
        }
    }

    public static StoredServer ofOpen(byte[] unsealed) {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(unsealed))) {
            return Records.decode(StoredServer.class, in.readAllBytes());
        } catch (IOException | DecodeException e) {
            throw RunCopy.unreadable();
        }
    }

    public byte[] sealed(SharedInvitation invitation) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(bytes)) {
            out.write(Records.encode(StoredServer.class, this));
        }
        return invitation.seal(bytes.toByteArray());
    }

    /** Whether another machine can lead with this state. */
    public boolean isMovable() {
        return hub.state.length > 0;
    }

    /** With the hub's round. */
    public BackupVersion version(RunCopy copy) {
        return new BackupVersion(head.session, hub.round, hub.nanos, copy.hasEnded());
    }

    /** Whether a machine's command means this run. Machines may differ in their number of processes. */
    public boolean isOf(JoinSetup setup) {
        return members.equals(setup.asked().members().toString())
                && (setup.asked().allowDifferent()
                        || RunChoice.storedForms(setup.experiment())
                                .map(StoredServer::settings)
                                .anyMatch(settings(command)::equals));
    }

    /** The text is read again, so that keys which a later release has added make no difference. */
    private static Map<String, String> settings(String experiment) {
        Map<String, String> all = new TreeMap<>(
                Experiment.values(Experiment.parse(experiment, "the stored command", Path.of(""), List.of())
                        .text()));
        all.remove("problem.processes-per-worker");
        return all;
    }
}
