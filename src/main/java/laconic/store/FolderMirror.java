package laconic.store;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps a copy of a folder's files over a stream. Each pass sends what was appended since the last one, or the whole of a file that was
 * replaced. The receiver applies only complete passes, so its copy is what a crash of the sender could have left.
 */
public final class FolderMirror {

    private static final int BLOCK_BYTES = 1 << 16;

    /** A copy of at least this size is worth {@linkplain #describe describing}. */
    private static final int LONG_BYTES = 1 << 20;

    /** A file counts as appended to if so many of its last sent bytes are unchanged. */
    private static final int TAIL_BYTES = 4096;

    /** @param modified null for a copy that the receiver has had before this stream */
    private record Sent(Object fileKey, FileTime modified, long length, byte[] tail) {}

    private record Change(Path file, long offset, Path arrived) {}

    private final Path folder;
    private final Predicate<String> isCopied;
    private final Map<String, Sent> sent = new HashMap<>();

    /** @param isCopied gets a file's path within the folder */
    public FolderMirror(Path folder, Predicate<String> isCopied) {
        this.folder = folder;
        this.isCopied = isCopied;
    }

    /** For a receiver: tells the sender of its long copies, so that they do not travel again after a takeover or an outage. */
    public void describe(DataOutputStream out) throws IOException {
        for (String name : files(folder.toFile(), "").filter(isCopied).toList()) {
            try (FileChannel copy = FileChannel.open(folder.resolve(name))) {
                long length = copy.size();
                if (length >= LONG_BYTES) {
                    out.writeUTF(name);
                    out.writeLong(length);
                    out.write(tail(copy, length));
                }
            }
        }
        out.writeUTF("");
        out.flush();
    }

    /** For a sender, before its first pass: reads what {@link #describe} has written. */
    public void learn(DataInputStream in) throws IOException {
        List<String> own = files(folder.toFile(), "").toList();
        for (String name = in.readUTF(); !name.isEmpty(); name = in.readUTF()) {
            Sent copy = new Sent(null, null, Math.max(LONG_BYTES, in.readLong()), in.readNBytes(TAIL_BYTES));
            if (own.contains(name)) {
                sent.put(name, copy);
            }
        }
    }

    public void sendPass(DataOutputStream out) throws IOException {
        for (String name : files(folder.toFile(), "").filter(isCopied).toList()) {
            try {
                send(name, out);
            } catch (NoSuchFileException e) {
                sent.remove(name);
            }
        }
        out.writeUTF("");
        out.flush();
    }

    /** Unlike {@link Files#walk}, it is not disturbed by files that vanish. */
    static Stream<String> files(File folder, String prefix) {
        return Stream.ofNullable(folder.listFiles())
                .flatMap(Stream::of)
                .flatMap(each -> Files.isDirectory(each.toPath(), LinkOption.NOFOLLOW_LINKS)
                        ? files(each, prefix + each.getName() + "/")
                        : Stream.of(prefix + each.getName()));
    }

    private void send(String name, DataOutputStream out) throws IOException {
        Path file = folder.resolve(name);
        BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
        Sent before = sent.get(name);
        boolean mayBeSame =
                before != null && (before.modified == null || Objects.equals(before.fileKey, now.fileKey()));
        if (mayBeSame && before.length == now.size() && now.lastModifiedTime().equals(before.modified)) {
            return;
        }
        try (FileChannel in = FileChannel.open(file)) {
            long at = mayBeSame && Arrays.equals(before.tail, tail(in, before.length)) ? before.length : 0;
            out.writeUTF(name);
            out.writeLong(at);
            byte[] block;
            do {
                block = read(in, at, Math.min(now.size(), at + BLOCK_BYTES));
                out.writeInt(block.length);
                out.write(block);
                at += block.length;
            } while (block.length > 0);
            sent.put(name, new Sent(now.fileKey(), now.lastModifiedTime(), at, tail(in, at)));
        }
    }

    private static byte[] tail(FileChannel in, long end) throws IOException {
        return read(in, Math.max(0, end - TAIL_BYTES), end);
    }

    private static byte[] read(FileChannel in, long from, long to) throws IOException {
        return Channels.newInputStream(in.position(from)).readNBytes((int) Math.max(0, to - from));
    }

    /** One pass as it has arrived. */
    public static final class Pass {

        private final List<Change> changes = new ArrayList<>();

        /**
         * Reads a pass for a copy in this folder.
         *
         * @param scratch a folder of this stream alone, on the disk of the copy. The bytes wait there
         */
        public Pass(DataInputStream in, Path copy, Path scratch) throws IOException {
            for (String name = in.readUTF(); !name.isEmpty(); name = in.readUTF()) {
                Path file = copy.resolve(name).normalize();
                if (!file.startsWith(copy.normalize())) {
                    throw new IOException("the file " + name + " does not belong into a copy");
                }
                Change change = new Change(file, in.readLong(), scratch.resolve(Integer.toString(changes.size())));
                receive(in, change.arrived);
                changes.add(change);
            }
        }

        private static void receive(DataInputStream in, Path file) throws IOException {
            try (OutputStream out = Files.newOutputStream(file)) {
                for (int length = in.readInt(); length != 0; length = in.readInt()) {
                    if (length < 0 || length > BLOCK_BYTES) {
                        throw new IOException("a block of " + length + " bytes");
                    }
                    out.write(in.readNBytes(length));
                }
            }
        }

        public void apply() throws IOException {
            for (Change each : changes) {
                Files.createDirectories(each.file.getParent());
                if (each.offset == 0) {
                    Files.move(each.arrived, each.file, StandardCopyOption.ATOMIC_MOVE);
                } else {
                    append(each);
                }
            }
        }

        private static void append(Change change) throws IOException {
            try (FileChannel file = FileChannel.open(change.file, StandardOpenOption.WRITE)) {
                Files.copy(
                        change.arrived,
                        Channels.newOutputStream(file.truncate(change.offset).position(change.offset)));
            }
            Files.delete(change.arrived);
        }
    }

    /** Moves this folder's files over those of another folder. On one disk that takes no time. */
    public void moveTo(Path target) throws IOException {
        for (String name : files(folder.toFile(), "").filter(isCopied).toList()) {
            Files.createDirectories(target.resolve(name).getParent());
            Files.move(folder.resolve(name), target.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Copies this folder's files over those of another folder on this machine. */
    public void copyTo(Path target) throws IOException {
        for (String name : files(folder.toFile(), "").filter(isCopied).toList()) {
            Files.createDirectories(target.resolve(name).getParent());
            Files.copy(folder.resolve(name), target.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
