package laconic.job.mirror;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import laconic.network.auth.SharedInvitation;
import laconic.network.call.Caller;
import laconic.network.call.RunCall;
import laconic.process.Timeouts;
import laconic.store.FolderMirror;
import laconic.store.TemporaryFolder;

/** Keeps a standby's copy of the leader's run directory, without its models. With that copy, a successor's report shows the whole run. */
public final class RowCopies {

    private static final long PASS_MILLIS = 250;

    /** Rows, logs and warnings; the script's hash, the serving machines, the leader's name, and the server's reports. */
    public static final Predicate<String> COPIED = Pattern.compile(
                    "[^/]*\\.(csv|txt|conf)|checkpoint/(script|machines|leader|server/\\w+/(log|reports))")
            .asMatchPredicate();

    private final Path copy;
    private long newestTerm;

    /** The scratch folder of the one stream that may write. A stream sends only changes, so it must end when anything else has written. */
    private Path current;

    /** The rows of this term and of all before it were discarded, and must not come back. */
    private long discardedTerm;

    public RowCopies(Path copy) {
        this.copy = copy;
    }

    /** For a leader: sends its directory to one standby. */
    public static void serve(Path directory, DataInputStream in, DataOutputStream out, BooleanSupplier leads)
            throws IOException, InterruptedException {
        FolderMirror mirror = new FolderMirror(directory, COPIED);
        mirror.learn(in);
        while (leads.getAsBoolean()) {
            mirror.sendPass(out);
            Thread.sleep(PASS_MILLIS);
        }
    }

    /** For a leader that is about to go: gives its standbys the time for another pass. */
    public static void awaitPass() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2 * PASS_MILLIS));
    }

    /** Copies from the leader of this term until the connection ends, or until a later term is followed. */
    void follow(SharedInvitation invitation, long term, String address) throws IOException {
        Path stream = begin(term);
        Caller.of(invitation).call(RunCall.MIRROR, address, Timeouts.current().reply(), (in, out) -> {
            new FolderMirror(copy, COPIED).describe(out);
            while (isCurrent(stream)) {
                apply(stream, new FolderMirror.Pass(in, copy, stream));
            }
        });
    }

    private synchronized Path begin(long term) throws IOException {
        if (term < newestTerm || term <= discardedTerm) {
            throw new IOException("term " + term + " is over");
        }
        newestTerm = term;
        endStream();
        current = Files.createTempDirectory(Files.createDirectories(arriving()), "");
        return current;
    }

    private synchronized boolean isCurrent(Path stream) {
        return stream.equals(current);
    }

    private synchronized void apply(Path stream, FolderMirror.Pass pass) throws IOException {
        if (isCurrent(stream)) {
            pass.apply();
        }
    }

    /** Moves the copy into this machine's own run directory. Returns whether there was one. */
    public synchronized boolean moveTo(Path directory) throws IOException {
        boolean exists = Files.exists(copy.resolve("rounds.csv"));
        new FolderMirror(copy, COPIED).moveTo(directory);
        discard();
        return exists;
    }

    /** Takes a keeper's copy, unless this machine has one. */
    public synchronized void fillFrom(Path backup) throws IOException {
        if (!Files.exists(copy.resolve("rounds.csv"))) {
            new FolderMirror(backup, COPIED).copyTo(copy);
        }
    }

    /** Takes a keeper's copy in place of an older one. */
    public synchronized void replaceBy(Path backup) throws IOException {
        if (Files.exists(backup.resolve("rounds.csv"))) {
            remove();
            fillFrom(backup);
        }
    }

    public Path folder() {
        return copy;
    }

    synchronized void discard() throws IOException {
        discardedTerm = newestTerm;
        remove();
    }

    private Path arriving() {
        return copy.resolveSibling(copy.getFileName() + "-arriving");
    }

    private void endStream() throws IOException {
        current = null;
        if (Files.exists(arriving())) {
            TemporaryFolder.remove(arriving());
        }
    }

    private void remove() throws IOException {
        endStream();
        if (Files.exists(copy)) {
            TemporaryFolder.remove(copy);
        }
    }
}
