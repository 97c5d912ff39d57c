package laconic.store;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.node.GlobalSnapshot;
import laconic.process.Timeouts;

/**
 * Stores and loads the checkpoint of a run in one JVM. The directory {@code checkpoint/} has the newest {@link GlobalSnapshot} in one file,
 * which is replaced atomically. Only its owner may read it, and one process at a time can open it.
 *
 * <p>A snapshot is written in the background. Until it is on the disk, further snapshots are skipped. A
 * {@linkplain SavedState#borrowed borrowed} state is not copied: its node waits until it is written.
 */
public final class Checkpoint implements Closeable {

    private static final String SNAPSHOT_FILE = "cut";

    /** After a snapshot that paused the nodes, the run continues for this multiple of the pause before the next one. */
    private static final int PAUSE_FACTOR = 9;

    private final OwnedDirectory directory;
    private final String contract;
    private final int nodes;
    private final ExecutorService disk =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "laconic-checkpoint"));
    private Runnable beforeCommit = () -> {};
    private Consumer<IOException> failed = e -> {};
    private RecordFile pending;
    private volatile int missing;
    private final CompletableFuture<Void> afterWanted = new CompletableFuture<>();
    private volatile boolean wanted;
    /** Whether the snapshot in progress was requested by {@link #awaitNext}. */
    private volatile boolean isNext;

    private volatile long round = -1;
    private long roundAside;
    private boolean untilEnd;
    private boolean broken;
    private volatile CompletableFuture<Void> committed = CompletableFuture.completedFuture(null);
    /** No snapshot begins before this time, by {@link System#nanoTime}. */
    private long notBefore = System.nanoTime();

    /** When the last snapshot began, by {@link System#nanoTime}. */
    private volatile long begunAt = System.nanoTime();

    private volatile long intervalNanos = Long.MAX_VALUE;

    private Checkpoint(OwnedDirectory directory, String contract, int nodes) {
        this.directory = directory;
        this.contract = contract;
        this.nodes = nodes;
    }

    /**
     * Opens the directory, and creates it if it is missing.
     *
     * @param contract identifies the experiment; a run must match it to resume. Releases before 0.2 appended their version
     * @param nodes of the run, the hub included
     * @throws CheckpointException if another process has it
     */
    public static Checkpoint open(Path directory, String contract, int nodes) throws IOException {
        OwnedDirectory owned = OwnedDirectory.open(directory);
        owned.deleteTemporary(SNAPSHOT_FILE);
        return new Checkpoint(owned, contract, nodes);
    }

    /** Sets an action that makes other files durable before a snapshot replaces the last one. It may throw {@link UncheckedIOException}. */
    public void after(Runnable durable) {
        beforeCommit = durable;
    }

    /**
     * The newest snapshot; empty if the run was interrupted before its first one.
     *
     * @throws CheckpointException if it is damaged, or of another experiment
     */
    public Optional<GlobalSnapshot> newest() throws IOException {
        Path path = directory.file(SNAPSHOT_FILE);
        if (!Files.exists(path)) {
            return Optional.empty();
        }
        try (RecordFile file = RecordFile.read(path)) {
            StateReader head = new StateReader(file.next("the head"));
            if (head.isBefore(3)) {
                head.blob(); // the file's type
            }
            String of = new String(head.blob(), StandardCharsets.UTF_8).replaceFirst(", laconic .*", "");
            if (!of.equals(contract)) {
                throw new CheckpointException(
                        path + " is of another run: it says \"" + of + "\" where \"" + contract + "\" is needed");
            }
            long round = head.count();
            long nanos = head.count();
            int count = head.size();
            head.end();
            if (count != nodes) {
                throw new CheckpointException(path + " holds " + count + " nodes, the run has " + nodes);
            }
            SavedState[] states = new SavedState[nodes];
            for (int k = 0; k < nodes; k++) {
                StateReader state = new StateReader(file.next("state " + (k + 1) + " of " + nodes));
                states[state.worker(nodes)] = state.rest();
            }
            if (!file.atEnd() || Arrays.asList(states).contains(null)) {
                throw new CheckpointException(path + " does not hold every node once");
            }
            this.round = round;
            return Optional.of(new GlobalSnapshot(round, nanos, List.of(states)));
        } catch (DecodeException e) {
            throw new CheckpointException(path + ": " + e.getMessage());
        }
    }

    public void onFailure(Consumer<IOException> listener) {
        failed = listener;
    }

    /** Begins a snapshot that needs every node's state. Returns false if it is skipped, as when the last one is not on the disk yet. */
    public synchronized boolean begin(long round, long nanos) {
        if (missing > 0 || broken || !isWanted() && System.nanoTime() - notBefore < 0) {
            return false;
        }
        begunAt = System.nanoTime();
        committed = new CompletableFuture<>();
        missing = nodes;
        boolean next = wanted;
        write(() -> head(round, nanos, next));
        return true;
    }

    private void head(long round, long nanos, boolean next) throws IOException {
        roundAside = round;
        isNext = next;
        pending = directory.createTemporary(SNAPSHOT_FILE);
        pending.append(new StateWriter()
                .blob(contract.getBytes(StandardCharsets.UTF_8))
                .count(round)
                .count(nanos)
                .count(nodes)
                .saved());
    }

    private void append(int node, SavedState state) throws IOException {
        pending.append(new StateWriter().number(node).rest(state).saved());
    }

    /** Requests a snapshot at the run's end, too. */
    public void untilEnd() {
        untilEnd = true;
    }

    public boolean isUntilEnd() {
        return untilEnd;
    }

    /** Stores a complete snapshot durably, replacing any in progress. Call only when no node adds states any more. */
    public void keep(GlobalSnapshot snapshot) {
        write(() -> {
            if (pending != null) {
                pending.close();
            }
            head(snapshot.round(), snapshot.nanos(), true);
            for (int i = 0; i < nodes; i++) {
                append(i, snapshot.states().get(i));
            }
            commit();
        });
        CompletableFuture.runAsync(() -> {}, disk).join();
    }

    /** Adds a node's state to the snapshot in progress. */
    public void put(int node, SavedState state) {
        write(() -> {
            append(node, state);
            if (missing == 1) {
                commit();
            }
            done();
        });
        if (state.borrowed()) {
            CompletableFuture.runAsync(() -> {}, disk).join();
        }
    }

    /** Adds the hub's state. If it is borrowed, the hub also waits for the other nodes: it would take their silence for lost messages. */
    public void putHub(SavedState state) {
        long began = System.nanoTime();
        put(nodes - 1, state);
        if (state.borrowed()) {
            awaitCommit();
            long now = System.nanoTime();
            synchronized (this) {
                notBefore = now + PAUSE_FACTOR * (now - began);
            }
        }
    }

    /** Waits for the snapshot in progress, as long as states keep arriving. */
    private void awaitCommit() {
        for (int before = nodes + 1; missing < before && !committed.isDone(); ) {
            before = missing;
            committed
                    .copy()
                    .completeOnTimeout(null, Timeouts.current().reply().toSeconds(), TimeUnit.SECONDS)
                    .join();
            if (!committed.isDone()) {
                CompletableFuture.runAsync(() -> {}, disk).join();
            }
        }
    }

    private synchronized void done() {
        if (--missing == 0) {
            committed.complete(null);
        }
    }

    private void commit() throws IOException {
        pending.force();
        pending.close();
        beforeCommit.run();
        directory.replace(SNAPSHOT_FILE);
        round = roundAside;
        if (isNext) {
            afterWanted.complete(null);
        }
    }

    /** Requests a new snapshot and waits for it, with a time-out. The hub begins it as soon as it {@link #isWanted}. */
    public void awaitNext(long seconds) {
        wanted = true;
        afterWanted.completeOnTimeout(null, seconds, TimeUnit.SECONDS).join();
        if (isNext) {
            awaitCommit(); // A large model's snapshot takes longer.
        }
    }

    /** Makes a snapshot {@link #isDue} at this interval, whatever the round. */
    public void atLeastEvery(Duration interval) {
        intervalNanos = interval.toNanos();
    }

    /** Whether the next round needs a snapshot in any case. */
    public boolean isDue() {
        return isWanted() || System.nanoTime() - begunAt >= intervalNanos;
    }

    /** As {@link #round}, after the pending writes. */
    public long settledRound() {
        CompletableFuture.runAsync(() -> {}, disk).join();
        return round;
    }

    /** Whether a caller waits for the next snapshot. */
    public boolean isWanted() {
        return wanted && !afterWanted.isDone();
    }

    /** The round of the newest snapshot that this object has read or written; -1 for none. */
    public long round() {
        return round;
    }

    interface Task {
        void run() throws IOException;
    }

    private void write(Task task) {
        disk.execute(() -> {
            if (broken) {
                return;
            }
            try {
                task.run();
            } catch (IOException e) {
                fail(e);
            } catch (UncheckedIOException e) {
                fail(e.getCause());
            }
        });
    }

    private void fail(IOException e) {
        synchronized (this) {
            broken = true;
        }
        try {
            directory.deleteTemporary(SNAPSHOT_FILE);
        } catch (IOException stays) { // The next process deletes it.
            e.addSuppressed(stays);
        }
        committed.complete(null);
        failed.accept(new IOException("the checkpoint in " + directory + " could not be written: " + e, e));
    }

    /** Removes everything: the run has ended, and there is nothing to resume. */
    public void discard() throws IOException {
        settle();
        directory.delete(List.of(SNAPSHOT_FILE));
    }

    private void settle() throws IOException {
        afterWanted.complete(null);
        committed.complete(null);
        awaitEnd(disk);
        if (pending != null) {
            pending.close();
        }
    }

    /** Waits for pending writes. The stored snapshot stays. */
    @Override
    public void close() throws IOException {
        settle();
        directory.close();
    }

    /** Lets a disk thread finish its writes, for up to a minute. */
    static void awaitEnd(ExecutorService disk) {
        disk.shutdown();
        try {
            disk.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
