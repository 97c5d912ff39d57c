package laconic.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import laconic.compress.coding.Chunks;
import laconic.process.Work;

/** One open safetensors file of a {@link LargeModel}. It can be read even after it has lost its name. */
public final class Shard {

    /** As {@code tensorfile.py} writes it: the CRC-32 of the whole file, with zeros in place of its own digits. */
    private static final Pattern CHECKSUM = Pattern.compile("\"laconic_checksum\": \"laconic crc32 ([0-9a-f]{8})\"");

    /** The checksum is the header's first entry, and lies within so many bytes. */
    private static final int CHECKSUM_END = 128;

    private final OpenFile file;
    private final BasicFileAttributes attributes;

    /** It may name another file by now, or none. */
    private Path name;

    Shard(Path name) throws IOException {
        this.name = name;
        attributes = Files.readAttributes(name, BasicFileAttributes.class);
        file = OpenFile.of(name);
    }

    public long length() {
        return attributes.size();
    }

    Chunks chunks(int bytes) throws IOException {
        return file.chunks(bytes);
    }

    /** The JSON that describes the tensors. Eight bytes with its length come before it. */
    public byte[] header() throws IOException {
        long length = ByteBuffer.wrap(file.chunk(0, Long.BYTES).bytes())
                .order(ByteOrder.LITTLE_ENDIAN)
                .getLong();
        if (length < 0 || length > Math.min(length(), Integer.MAX_VALUE)) {
            throw new IOException(name + " is no safetensors file");
        }
        return file.chunk(Long.BYTES, (int) length).bytes();
    }

    /** Makes a new file with these bytes, and waits for the disk. Returns whether that file is a link. */
    boolean writeTo(Path target, boolean mayLink, Work work) throws IOException {
        Files.deleteIfExists(target);
        boolean isLinked = mayLink && link(target);
        if (!isLinked) {
            Files.deleteIfExists(target);
            try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
                for (byte[] chunk : chunks(LargeModel.CHUNK_BYTES).arrays()) {
                    out.write(chunk);
                    work.add(chunk.length);
                }
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        try (FileChannel channel = FileChannel.open(target)) {
            channel.force(true);
        }
        return isLinked;
    }

    private boolean link(Path target) {
        try {
            Object key = Files.readAttributes(Files.createLink(target, name), BasicFileAttributes.class)
                    .fileKey();
            return key != null && key.equals(attributes.fileKey());
        } catch (IOException | UnsupportedOperationException e) {
            return false; // The target is on another disk, that disk has no links, or the name is gone.
        }
    }

    void onLinked(Path target) {
        name = target;
    }

    /** Whether a script of Laconic has written a file, as far as its first bytes tell. */
    public static boolean isOfLaconic(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return checksumIn(in.readNBytes(CHECKSUM_END)).find();
        }
    }

    /** Reads the whole file, and compares it with its checksum. */
    static boolean isIntact(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] first = in.readNBytes(CHECKSUM_END);
            Matcher stored = checksumIn(first);
            if (!stored.find()) {
                return false;
            }
            CRC32 crc = new CRC32();
            crc.update(first, 0, stored.start(1));
            crc.update("0".repeat(8).getBytes(StandardCharsets.US_ASCII));
            crc.update(first, stored.end(1), first.length - stored.end(1));
            byte[] block = new byte[LargeModel.CHUNK_BYTES];
            for (int count = in.read(block); count >= 0; count = in.read(block)) {
                crc.update(block, 0, count);
            }
            return crc.getValue() == HexFormat.fromHexDigitsToLong(stored.group(1));
        }
    }

    private static Matcher checksumIn(byte[] first) {
        return CHECKSUM.matcher(new String(first, StandardCharsets.ISO_8859_1));
    }
}
