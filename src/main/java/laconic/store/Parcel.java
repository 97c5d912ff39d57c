package laconic.store;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Files of any size that travel together. A file is opened when it is added, so its owner may replace or delete it while the parcel is sent.
 */
public final class Parcel implements Closeable {
    private static final int BLOCK_BYTES = 1 << 16;

    private record Item(String name, long modifiedMillis, long length, InputStream content) {}

    private final List<Item> items = new ArrayList<>();

    public void add(String name, byte[] content) {
        items.add(new Item(name, System.currentTimeMillis(), content.length, new ByteArrayInputStream(content)));
    }

    /**
     * Adds a folder's regular files. Links are not followed.
     *
     * @param prefix comes before each name
     * @param isWanted gets a file's path within the folder
     */
    public void add(String prefix, Path folder, Predicate<String> isWanted) throws IOException {
        for (String name :
                FolderMirror.files(folder.toFile(), "").filter(isWanted).toList()) {
            if (Files.isRegularFile(folder.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                FileChannel file = FileChannel.open(folder.resolve(name));
                items.add(new Item(
                        prefix + name,
                        folder.resolve(name).toFile().lastModified(),
                        file.size(),
                        Channels.newInputStream(file)));
            }
        }
    }

    public boolean isEmpty() {
        return items.isEmpty();
    }

    public void send(DataOutputStream out) throws IOException {
        for (Item each : items) {
            out.writeUTF(each.name);
            out.writeLong(each.modifiedMillis);
            out.writeLong(each.length);
            copy(each.content, each.length, out);
        }
        out.writeUTF("");
        out.flush();
    }

    /** Writes a parcel into a folder. The files are on the disk when this returns. */
    public static void receive(DataInputStream in, Path folder) throws IOException {
        for (String name = in.readUTF(); !name.isEmpty(); name = in.readUTF()) {
            Path file = folder.resolve(name).normalize();
            if (!file.startsWith(folder.normalize())) {
                throw new IOException("the file " + name + " does not belong into a parcel");
            }
            Files.createDirectories(file.getParent());
            FileTime modified = FileTime.fromMillis(in.readLong());
            try (FileOutputStream out = new FileOutputStream(file.toFile())) {
                copy(in, in.readLong(), out);
                out.getFD().sync();
            }
            Files.setLastModifiedTime(file, modified); // It tells which checkpoint is the newest.
        }
    }

    private static void copy(InputStream from, long length, OutputStream to) throws IOException {
        DataInputStream in = new DataInputStream(from);
        byte[] block = new byte[BLOCK_BYTES];
        for (long left = length; left > 0; left -= BLOCK_BYTES) {
            int count = (int) Math.min(left, BLOCK_BYTES);
            in.readFully(block, 0, count);
            to.write(block, 0, count);
        }
    }

    @Override
    public void close() throws IOException {
        for (Item each : items) {
            each.content.close();
        }
    }
}
