package laconic.job.code;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import laconic.compress.coding.Sha256;
import laconic.experiment.BadInputException;

/** Lists the files that travel. Call {@link #check} on a received list before any other method. */
public record Project(List<CodeFile> files) {

    /** Every machine keeps the list in its memory. */
    static final int MAX_FILES = 2_000_000;

    /** With this limit no sum of sizes overflows. */
    private static final long MAX_FILE_BYTES = 1L << 42;

    /** The SHA-256, in hex, of names, flags and contents. The order of the list does not matter. */
    public String hash() {
        MessageDigest digest = Sha256.digest();
        for (CodeFile file :
                files.stream().sorted(Comparator.comparing(CodeFile::name)).toList()) {
            int length = file.name().getBytes(StandardCharsets.UTF_8).length;
            String line = file.sha256() + (file.isExecutable() ? " x " : " - ") + length + " " + file.name() + "\n";
            digest.update(line.getBytes(StandardCharsets.UTF_8));
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    public long bytes() {
        return files.stream().mapToLong(CodeFile::size).sum();
    }

    /** @throws BadInputException if a machine must not accept this list */
    public void check() {
        if (files == null) {
            throw refusal("has no list of files");
        }
        if (files.size() > MAX_FILES) {
            throw refusal("has " + files.size() + " files; at most " + MAX_FILES
                    + " are allowed, so pack small files into archives");
        }
        DistinctNames names = new DistinctNames();
        for (CodeFile file : files) {
            check(file);
            if (!names.add(file.name())) {
                throw refusal("uses the name " + file.name()
                        + " twice, or for both a file and a folder; names must differ by more than letter case");
            }
        }
    }

    private static void check(CodeFile file) {
        if (file == null || file.name() == null || file.reason() == null) {
            throw refusal("has a file without a name or a reason");
        }
        Optional<String> fault = FileNames.fault(file.name());
        if (fault.isPresent()) {
            throw refusal("has the name \"" + FileNames.printable(file.name()) + "\", which " + fault.get()
                    + "; only plain names inside the project's folder are allowed");
        }
        if (file.size() < 0 || file.size() > MAX_FILE_BYTES) {
            throw refusal("gives " + file.name() + " a size of " + file.size() + " bytes");
        }
        if (file.sha256() == null || !file.sha256().matches(CodeFile.HASH_PATTERN)) {
            throw refusal("has no SHA-256 for " + file.name());
        }
    }

    private static BadInputException refusal(String fault) {
        return new BadInputException("the shared project " + fault);
    }
}
