package laconic.store;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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

    /** Of a longer file only the beginning is copied, because the receiver holds a pass in memory. */
    private static final int FILE_BYTES_MAX = 64 << 20;

    /** A file counts as appended to if so many of its last sent bytes are unchanged. */
    private static final int TAIL_BYTES = 4096;

    private record Sent(Object fileKey, FileTime modified, long length, byte[] tail) {}

    private record Change(Path file, long offset, byte[] bytes) {}

    private final Path folder;
    private final Predicate<String> isCopied;
    private final Map<String, Sent> sent = new HashMap<>();

    /** @param isCopied gets a file's path within the folder */
    public FolderMirror(Path folder, Predicate<String> isCopied) {
        this.folder = folder;
        this.isCopied = isCopied;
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
        long length = Math.min(now.size(), FILE_BYTES_MAX);
        Sent before = sent.get(name);
        boolean isSameFile = before != null && Objects.equals(before.fileKey, now.fileKey());
        if (isSameFile && before.length == length && before.modified.equals(now.lastModifiedTime())) {
            return;
        }
        try (FileChannel in = FileChannel.open(file)) {
            long offset = isSameFile && Arrays.equals(before.tail, tail(in, before.length)) ? before.length : 0;
            byte[] bytes = read(in, offset, length);
            out.writeUTF(name);
            out.writeLong(offset);
            out.writeInt(bytes.length);
            out.write(bytes);
            sent.put(
                    name,
                    new Sent(
                            now.fileKey(),
                            now.lastModifiedTime(),
                            offset + bytes.length,
                            tail(in, offset + bytes.length)));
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

        /** Reads a pass for a copy in this folder. */
        public Pass(DataInputStream in, Path copy) throws IOException {
            for (String name = in.readUTF(); !name.isEmpty(); name = in.readUTF()) {
                Path file = copy.resolve(name).normalize();
                long offset = in.readLong();
                int length = in.readInt();
                if (!file.startsWith(copy.normalize()) || length < 0 || length > FILE_BYTES_MAX) {
                    throw new IOException("the file " + name + " does not belong into a copy");
                }
                byte[] bytes = new byte[length];
                in.readFully(bytes);
                changes.add(new Change(file, offset, bytes));
            }
        }

        public void apply() throws IOException {
            for (Change each : changes) {
                Files.createDirectories(each.file.getParent());
                try (RandomAccessFile file = new RandomAccessFile(each.file.toFile(), "rw")) {
                    file.setLength(each.offset);
                    file.seek(each.offset);
                    file.write(each.bytes);
                }
            }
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
