package laconic.job.code;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import laconic.experiment.BadInputException;

/**
 * Searches large files and archives for {@link Secrets}. A corpus would take hours, so the search begins with the smallest file, and ends after a
 * number of bytes.
 */
final class LargeFiles {

    /** They take about ten seconds. */
    static final long SEARCHED_BYTES = 500_000_000;

    private static final long SMALL_BYTES = 1_000_000;
    private static final int DEPTH_MAX = 4;
    private static final int TAR_BLOCK = 512;

    private static final Set<String> ZIP = Set.of("zip", "whl", "egg", "jar");
    private static final Set<String> TAR_AND_GZIP = Set.of("tar", "tgz", "gz");
    private static final Set<String> UNREADABLE = Set.of("bz2", "tbz2", "xz", "txz", "zst", "lz4", "7z", "rar");
    private static final Set<String> CORPUS = Set.of("txt", "json", "jsonl", "ndjson", "csv", "tsv", "xml", "html");

    /** A folder's hidden files stay, but those of an archive travel with it. */
    private static final Pattern HIDDEN_CREDENTIALS =
            Pattern.compile("\\.(env(\\.(?!example|sample|template).+)?|netrc|pypirc|pgpass|git-credentials)");

    /** Published packages have made-up keys for their tests. */
    private static final Pattern OF_TESTS = Pattern.compile("(?i)(?<![a-z])(test|example)");

    /** @param isPackage such as a wheel, which may well have a module {@code credentials.py} */
    private record Queued(String name, Path path, long size, boolean isPackage) {}

    private final Secrets secrets;
    private final List<Queued> queue = new ArrayList<>();
    private final Set<String> unsearched = new TreeSet<>();
    private long bytesLeft;

    LargeFiles(Secrets secrets, long bytes) {
        this.secrets = secrets;
        bytesLeft = bytes;
    }

    static boolean includes(String name, long size) {
        return size > SMALL_BYTES || isArchive(name);
    }

    static boolean isArchive(String name) {
        String suffix = FileKinds.suffix(name);
        return ZIP.contains(suffix) || TAR_AND_GZIP.contains(suffix) || UNREADABLE.contains(suffix);
    }

    void add(String name, Path path, boolean isPackage) throws IOException {
        queue.add(new Queued(name, path, Files.size(path), isPackage || name.endsWith(".whl")));
    }

    /**
     * Returns the files that were not searched to their ends.
     *
     * @throws BadInputException for a secret
     */
    Set<String> search() {
        queue.sort(Comparator.comparingLong(Queued::size));
        for (Queued file : queue) {
            try (InputStream in = new BufferedInputStream(Files.newInputStream(file.path))) {
                search(file, file.name, in, 0);
            } catch (IOException | IllegalArgumentException _) { // The bytes are used up, or the archive is damaged.
                unsearched.add(file.name);
            }
        }
        return unsearched;
    }

    /** @param name of the file itself, or of a file in it */
    private void search(Queued file, String name, InputStream content, int depth) throws IOException {
        InputStream in = new Part(content, Long.MAX_VALUE);
        String suffix = FileKinds.suffix(name);
        if (!isArchive(name)) {
            Optional<String> secret = secrets.in(name, in, !file.isPackage && (depth > 0 || !isCorpus(name)));
            if (secret.isPresent()) {
                throw refusal(file, name, "holds " + secret.get());
            }
        } else if (depth == DEPTH_MAX || UNREADABLE.contains(suffix)) {
            unsearched.add(file.name);
        } else if (ZIP.contains(suffix)) {
            searchZip(file, in, depth + 1);
        } else if (suffix.equals("tar")) {
            searchTar(file, in, depth + 1);
        } else {
            try (InputStream plain = new GZIPInputStream(in, 1 << 16)) {
                String inner = name.substring(0, name.lastIndexOf('.')) + (suffix.equals("tgz") ? ".tar" : "");
                search(file, inner, plain, depth);
            }
        }
    }

    private static boolean isCorpus(String name) {
        return CORPUS.contains(FileKinds.suffix(name));
    }

    private void searchZip(Queued file, InputStream in, int depth) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(in, StandardCharsets.ISO_8859_1)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                searchEntry(file, entry.getName(), new Part(zip, Long.MAX_VALUE), depth);
            }
        }
    }

    /** A header has the name in its first 100 bytes, and the size in octal digits from byte 124 on. */
    private void searchTar(Queued file, InputStream in, int depth) throws IOException {
        for (byte[] header = in.readNBytes(TAR_BLOCK);
                header.length == TAR_BLOCK && header[0] != 0;
                header = in.readNBytes(TAR_BLOCK)) {
            long size = Long.parseUnsignedLong(field(header, 124, 12).strip(), 8);
            searchEntry(file, field(header, 0, 100), new Part(in, size), depth);
            in.skipNBytes(-size & (TAR_BLOCK - 1));
        }
    }

    private static String field(byte[] header, int start, int length) {
        return new String(header, start, length, StandardCharsets.UTF_8).split("\0", 2)[0];
    }

    private void searchEntry(Queued file, String name, InputStream content, int depth) throws IOException {
        if (!file.isPackage || !OF_TESTS.matcher(name).find()) {
            if (HIDDEN_CREDENTIALS.matcher(FileNames.lastPart(name)).matches()
                    || !file.isPackage && Secrets.isNamedSo(name)) {
                throw refusal(file, name, "is named like credentials");
            }
            search(file, name, content, depth);
        }
        content.transferTo(OutputStream.nullOutputStream());
    }

    private static BadInputException refusal(Queued file, String inner, String finding) {
        String name = FileNames.printable(file.name);
        return new BadInputException((inner.equals(file.name) ? "" : FileNames.printable(inner) + " in ") + name + " "
                + finding + "; take that out, or add --share " + name + " to send the file as meant");
    }

    /** The next bytes of a stream, which stays open. Only a part that reads from no other part counts them. */
    private final class Part extends InputStream {
        private final InputStream whole;
        private long rest;

        Part(InputStream whole, long length) {
            this.whole = whole;
            rest = length;
        }

        @Override
        public int read() throws IOException {
            byte[] one = readNBytes(1);
            return one.length == 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (bytesLeft < 0) {
                throw new IOException("the search has used up its bytes");
            }
            int count = rest == 0 && length > 0 ? -1 : whole.read(bytes, offset, (int) Math.min(length, rest));
            rest -= Math.max(0, count);
            bytesLeft -= whole instanceof Part ? 0 : Math.max(0, count);
            return count;
        }
    }
}
