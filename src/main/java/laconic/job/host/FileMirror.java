package laconic.job.host;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import laconic.network.auth.SharedInvitation;
import laconic.network.call.KeeperCall;
import laconic.network.socket.Threads;
import laconic.store.Parcel;
import laconic.store.TemporaryFolder;

/**
 * Keeps the {@link FileCopies} of the machines that may lead equal. Each follows the others' lists, and fetches the files that it lacks. So
 * a machine also gets the files after it has been away, and whichever machine has written them.
 *
 * @param goesOn false when this machine's part is over
 */
record FileMirror(FileCopies copies, SharedInvitation invitation, BooleanSupplier goesOn) implements KeeperCall {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** An unchanged list is sent again after this time, so that both ends notice a dead connection. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(20);

    /** So the copies share the writer's link for a twentieth of the time. */
    private static final int PAUSE_FACTOR = 19;

    /** A shorter transfer needs no pause. */
    private static final Duration QUICK = Duration.ofSeconds(2);

    private static final int LIST_BYTES_MAX = 16 << 20;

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
            copies.find(key, millis).ifPresent(file -> parcel.add(key, file, millis));
            parcel.send(out);
        }
    }

    private void sendLists(DataOutputStream out) throws IOException {
        Optional<String> sent = Optional.empty();
        long sentAt = 0;
        while (goesOn.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            String list = copies.list();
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

    /** Copies from the machines at these addresses, in the background. */
    void follow(List<String> addresses) {
        Deque<String> newestFirst = new ConcurrentLinkedDeque<>();
        copies.markStandby();
        addresses.forEach(address -> repeat(() -> followList(address, newestFirst)));
        repeat(() -> fetchLacking(List.copyOf(newestFirst)));
    }

    private void repeat(KeeperClient.Attempt task) {
        Threads.daemon("laconic-files", () -> {
            while (goesOn.getAsBoolean()) {
                try {
                    task.run();
                    LockSupport.parkNanos(POLL.toNanos());
                } catch (IOException e) { // The script names the files that are lacking when it gets the duty.
                    LockSupport.parkNanos(RETRY.toNanos());
                }
            }
        });
    }

    /** @param sources the machines that answer. The one that has brought the newest list comes first */
    private void followList(String address, Deque<String> sources) throws IOException {
        try {
            KeeperCall.makeToMachine(invitation, address, (in, out) -> {
                out.writeUTF("");
                out.flush();
                sources.addLast(address);
                while (goesOn.getAsBoolean()) {
                    if (copies.adopt(readList(in))) {
                        sources.addFirst(address);
                        sources.removeLastOccurrence(address);
                    }
                }
            });
        } finally {
            sources.remove(address);
        }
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

    private void fetchLacking(List<String> addresses) throws IOException {
        List<FileCopies.Entry> wanted = copies.lacking();
        long transfers = 0;
        for (FileCopies.Entry file : wanted) {
            for (String address : addresses) {
                long began = System.nanoTime();
                if (fetch(file, address)) {
                    transfers += System.nanoTime() - began;
                    break;
                }
            }
        }
        if (transfers > QUICK.toNanos()) {
            LockSupport.parkNanos(PAUSE_FACTOR * transfers);
        } else if (!wanted.isEmpty() && copies.lacking().equals(wanted)) {
            throw new IOException("no machine has the files");
        }
    }

    private boolean fetch(FileCopies.Entry file, String address) throws IOException {
        Path arriving = copies.folder().resolve("arriving");
        try {
            KeeperCall.makeToMachine(invitation, address, (in, out) -> {
                out.writeUTF(file.key());
                out.writeLong(file.millis());
                out.flush();
                Parcel.receive(in, arriving);
            });
            boolean hasArrived = file.isIn(arriving.resolve(file.key()));
            copies.take(arriving);
            return hasArrived;
        } catch (IOException e) {
            return false; // Another machine may have the file.
        } finally {
            TemporaryFolder.remove(arriving);
        }
    }
}
