package laconic.job.mirror;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import laconic.job.MirrorPort;
import laconic.job.actor.Calls;
import laconic.network.auth.SharedInvitation;
import laconic.network.call.ByteCounter;
import laconic.network.call.KeeperCall;
import laconic.store.Parcel;
import laconic.store.TemporaryFolder;

/** The {@link MirrorPort} of a real machine. It also answers the other machines' requests for saved files. */
public final class Copies implements MirrorPort, KeeperCall {

    /** A script writes the list, so no event tells of a change. */
    private static final Duration POLL = Duration.ofMillis(50);

    /** An unchanged list is sent again after this time, so that both ends notice a dead connection. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(20);

    private static final int LIST_BYTES_MAX = 16 << 20;

    private final RowCopies rows;
    private final FileCopies files;
    private final SharedInvitation invitation;
    private final Calls calls;
    private final ByteCounter traffic = new ByteCounter();

    public Copies(RowCopies rows, FileCopies files, SharedInvitation invitation, Calls calls) {
        this.rows = rows;
        this.files = files;
        this.invitation = invitation;
        this.calls = calls;
    }

    /** Answers another machine. An empty key asks for the lists, and any other for that file. */
    @Override
    public void exchange(DataInputStream in, DataOutputStream out) throws IOException {
        String key = in.readUTF();
        if (key.isEmpty()) {
            sendLists(out);
            return;
        }
        long millis = in.readLong();
        try (Parcel parcel = new Parcel()) {
            files.find(key, millis).ifPresent(file -> parcel.add(key, file, millis));
            parcel.send(out);
        }
    }

    /** Runs on the connection's thread, until the connection ends. */
    private void sendLists(DataOutputStream out) throws IOException {
        Optional<String> sent = Optional.empty();
        long sentAt = 0;
        while (!Thread.currentThread().isInterrupted()) {
            String list = files.list();
            if (!sent.equals(Optional.of(list)) || System.nanoTime() - sentAt > HEARTBEAT.toNanos()) {
                byte[] bytes = list.getBytes(StandardCharsets.UTF_8);
                out.writeInt(bytes.length);
                out.write(bytes);
                out.flush();
                sent = Optional.of(list);
                sentAt = System.nanoTime();
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    @Override
    public CompletableFuture<Void> followRows(long term, String address) {
        return calls.run(() -> rows.follow(invitation, term, address));
    }

    @Override
    public CompletableFuture<Void> announceStandby() {
        return calls.run(files::markStandby);
    }

    @Override
    public CompletableFuture<Void> followList(String address, Consumer<Boolean> onList) {
        return calls.run(() -> KeeperCall.makeToMachine(invitation, address, (in, out) -> {
            out.writeUTF("");
            out.flush();
            while (!Thread.currentThread().isInterrupted()) {
                onList.accept(files.adopt(readList(in)));
            }
        }));
    }

    private static String readList(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > LIST_BYTES_MAX) {
            throw new IOException("a list of " + length + " bytes");
        }
        byte[] list = new byte[length];
        in.readFully(list);
        return new String(list, StandardCharsets.UTF_8);
    }

    @Override
    public CompletableFuture<List<String>> lacking() {
        return calls.get(
                () -> files.lacking().stream().map(FileCopies.Listed::key).toList());
    }

    @Override
    public CompletableFuture<Boolean> fetch(String key, String address) {
        return calls.get(() -> {
            Optional<FileCopies.Listed> wanted = files.lacking().stream()
                    .filter(each -> each.key().equals(key))
                    .findFirst();
            return wanted.isEmpty() || fetch(wanted.get(), address);
        });
    }

    private boolean fetch(FileCopies.Listed file, String address) throws IOException {
        Path arriving = files.folder().resolve("arriving");
        try {
            KeeperCall.makeToMachine(invitation, address, traffic.counting((in, out) -> {
                out.writeUTF(file.key());
                out.writeLong(file.millis());
                out.flush();
                Parcel.receive(in, arriving);
            }));
            boolean hasArrived = file.isIn(arriving.resolve(file.key()));
            files.take(arriving);
            return hasArrived;
        } finally {
            TemporaryFolder.remove(arriving);
        }
    }

    @Override
    public long bytesMoved() {
        return traffic.bytes();
    }

    @Override
    public CompletableFuture<Void> discard() {
        return calls.run(() -> {
            rows.discard();
            files.discard();
        });
    }
}
