package laconic.store;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import laconic.process.Work;

/** Any number of files of any size that travel together. A file that cannot be read is left out, and {@link #missing} names it. */
public final class Parcel implements Closeable {

    /** The last file of a parcel that lacks others. It has their names. */
    public static final String MISSING = "laconic-missing.txt";

    private static final int BLOCK_BYTES = 1 << 16;

    /** The sender waits for the last sync, and would take a long one for silence. */
    private static final long UNSYNCED_MAX = 1L << 30;

    /** A file has failed in the middle, so the stream is broken. The parcel can be sent again, and then lacks that file. */
    public static final class BrokenFile extends IOException {
        BrokenFile(String name, IOException cause) {
            super(name + " cannot be read", cause);
        }
    }

    private record Opened(FileChannel content, long modifiedMillis) {
        static Opened of(Path file) throws IOException {
            long modified = Files.getLastModifiedTime(file).toMillis();
            return new Opened(FileChannel.open(file), modified);
        }
    }

    private final Map<String, byte[]> contents = new LinkedHashMap<>();
    private final Map<String, Path> files = new LinkedHashMap<>();
    private final Map<String, Opened> held = new LinkedHashMap<>();
    private final Map<String, Long> times = new HashMap<>();
    private final Map<String, String> missing = new TreeMap<>();

    public void add(String name, byte[] content) {
        contents.put(name, content);
    }

    /** Adds a file that its owner may overwrite. It arrives only if it still has this time when it has been read. */
    public void add(String name, Path file, long modifiedMillis) {
        files.put(name, file);
        times.put(name, modifiedMillis);
    }

    /**
     * Adds a folder's regular files. Links within the folder are not followed. Each file is open only while it is sent.
     *
     * @param prefix comes before each name
     * @param isWanted gets a file's path within the folder
     */
    public void add(String prefix, Path folder, Predicate<String> isWanted) throws IOException {
        files.putAll(list(prefix, folder, isWanted));
    }

    /**
     * As {@link #add}, for a few files that belong together. They are opened now, so their owner may replace or delete them. A file that
     * takes another's place meanwhile is not missed.
     */
    public void hold(String prefix, Path folder, Predicate<String> isWanted) throws IOException {
        Map<String, Path> found = list(prefix, folder, isWanted.and(name -> !held.containsKey(prefix + name)));
        for (Map.Entry<String, Path> each : found.entrySet()) {
            try {
                held.put(each.getKey(), Opened.of(each.getValue()));
                files.put(each.getKey(), each.getValue());
            } catch (NoSuchFileException e) {
                continue; // Its owner needs it no more.
            }
        }
        if (!found.isEmpty()) {
            hold(prefix, folder, isWanted);
        }
    }

    private Map<String, Path> list(String prefix, Path folder, Predicate<String> isWanted) throws IOException {
        Map<String, Path> found = new TreeMap<>();
        if (!Files.isDirectory(folder)) {
            return found;
        }
        Path root = folder.toRealPath();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                String name = root.relativize(file).toString();
                if (attributes.isRegularFile() && isWanted.test(name)) {
                    found.put(prefix + name, file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) {
                String name = root.relativize(file).toString();
                if (!(e instanceof NoSuchFileException) && isWanted.test(name)) {
                    leaveOut(prefix + name, e);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, IOException e) {
                return e == null ? FileVisitResult.CONTINUE : visitFileFailed(directory, e);
            }
        });
        return found;
    }

    private void leaveOut(String name, IOException cause) {
        files.remove(name);
        missing.put(
                name,
                cause instanceof NoSuchFileException
                        ? "it has vanished"
                        : cause instanceof AccessDeniedException ? "no permission" : cause.getMessage());
    }

    /** Each file that is left out so far, with the cause. */
    public List<String> missing() {
        return missing.entrySet().stream()
                .map(each -> each.getKey() + " (" + each.getValue() + ")")
                .toList();
    }

    public boolean isEmpty() {
        return contents.isEmpty() && files.isEmpty() && missing.isEmpty();
    }

    /** Any other exception than {@link BrokenFile} is the stream's. */
    public void send(DataOutputStream out) throws IOException {
        for (String name : new ArrayList<>(files.keySet())) {
            if (held.containsKey(name)) {
                send(name, held.get(name), out);
            } else {
                openAndSend(name, out);
            }
        }
        for (Map.Entry<String, byte[]> each : contents.entrySet()) {
            send(each.getKey(), each.getValue(), out);
        }
        if (!missing.isEmpty()) {
            String lines = missing().stream().collect(Collectors.joining("\n", "", "\n"));
            send(MISSING, lines.getBytes(StandardCharsets.UTF_8), out);
        }
        out.writeUTF("");
        out.flush();
    }

    private void openAndSend(String name, DataOutputStream out) throws IOException {
        Opened file;
        try {
            file = Opened.of(files.get(name));
        } catch (IOException e) {
            leaveOut(name, e);
            return;
        }
        try {
            send(name, file, out);
        } finally {
            file.content.close();
        }
    }

    private static void send(String name, byte[] content, DataOutputStream out) throws IOException {
        out.writeUTF(name);
        out.writeLong(System.currentTimeMillis());
        out.writeLong(content.length);
        out.write(content);
    }

    private void send(String name, Opened file, DataOutputStream out) throws IOException {
        long length = file.content.size();
        out.writeUTF(name);
        out.writeLong(file.modifiedMillis);
        out.writeLong(length);
        try (Work work = Work.begin("sending " + name, Work.Kind.ASIDE, length)) {
            copy(name, file, length, out, work);
        }
    }

    private void copy(String name, Opened file, long length, DataOutputStream out, Work work) throws IOException {
        ByteBuffer block = ByteBuffer.allocate((int) Math.min(length, BLOCK_BYTES));
        for (long at = 0; at < length; at += block.position()) {
            block.clear().limit((int) Math.min(length - at, BLOCK_BYTES));
            try {
                if (file.content.read(block, at) < 0) {
                    throw new EOFException("it became shorter while it was read");
                }
            } catch (IOException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                leaveOut(name, e);
                throw new BrokenFile(name, e);
            }
            out.write(block.array(), 0, block.position());
            work.add(block.position());
        }
        if (times.containsKey(name)
                && times.get(name) != files.get(name).toFile().lastModified()) {
            files.remove(name); // Its owner has a newer one.
            throw new BrokenFile(name, new IOException("it has changed while it was read"));
        }
    }

    /** Writes a parcel into a folder. The files are on the disk when this returns. */
    public static void receive(DataInputStream in, Path folder) throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        for (String name = in.readUTF(); !name.isEmpty(); name = in.readUTF()) {
            Path file = place(folder, name).normalize();
            if (!file.startsWith(folder.normalize())) {
                throw new IOException("the file " + name + " does not belong into a parcel");
            }
            Files.createDirectories(file.getParent());
            FileTime modified = FileTime.fromMillis(in.readLong());
            long length = in.readLong();
            try (FileOutputStream out = new FileOutputStream(file.toFile());
                    Work work = Work.begin("receiving " + name, Work.Kind.ASIDE, length)) {
                for (long at = 0; at < length; at += BLOCK_BYTES) {
                    int count = (int) Math.min(length - at, BLOCK_BYTES);
                    in.readFully(block, 0, count);
                    out.write(block, 0, count);
                    work.add(count);
                    if ((at + count) % UNSYNCED_MAX == 0) {
                        out.getFD().sync();
                    }
                }
                out.getFD().sync();
            }
            Files.setLastModifiedTime(file, modified); // It tells which checkpoint is the newest.
        }
    }

    /** A name with letters that this machine's locale lacks is written as in a URL. */
    private static Path place(Path folder, String name) {
        try {
            return folder.resolve(name);
        } catch (InvalidPathException e) {
            return folder.resolve(
                    URLEncoder.encode(name, StandardCharsets.UTF_8).replace("%2F", "/"));
        }
    }

    @Override
    public void close() throws IOException {
        for (Opened each : held.values()) {
            each.content.close();
        }
    }
}
