package laconic.job.code;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import laconic.experiment.BadInputException;

/** Lists the files that travel. Call {@link #check} on a received list before any other method. */
public record Project(List<CodeFile> files) {

    public static final int MAX_FILE_BYTES = 1_000_000;
    public static final int MAX_BYTES = 20_000_000;
    public static final int MAX_FILES = 2000;

    /** The SHA-256, in hex, of names, flags and contents. The order of the list does not matter. */
    public String hash() {
        StringBuilder text = new StringBuilder();
        for (CodeFile file :
                files.stream().sorted(Comparator.comparing(CodeFile::name)).toList()) {
            int length = file.name().getBytes(StandardCharsets.UTF_8).length;
            text.append(file.sha256() + (file.isExecutable() ? " x " : " - ") + length + " " + file.name() + "\n");
        }
        return CodeFile.hash(text.toString().getBytes(StandardCharsets.UTF_8));
    }

    public long bytes() {
        return files.stream().mapToLong(CodeFile::size).sum();
    }

    /** One line for each file, with its size. */
    public List<String> lines() {
        return files.stream()
                .map(file -> String.format("%9s  %s", Listing.size(file.size()), FileNames.printable(file.name()))
                        + (file.isExecutable() ? " (executable)" : ""))
                .toList();
    }

    /** @throws BadInputException if a machine must not accept this list */
    public void check() {
        if (files == null) {
            throw refusal("has no list of files");
        }
        if (files.size() > MAX_FILES) {
            throw refusal("has " + files.size() + " files; at most " + MAX_FILES + " are allowed");
        }
        DistinctNames names = new DistinctNames();
        for (CodeFile file : files) {
            check(file);
            if (!names.add(file.name())) {
                throw refusal("uses the name " + file.name()
                        + " twice, or for both a file and a folder; names must differ by more than letter case");
            }
        }
        if (bytes() > MAX_BYTES) {
            throw refusal("has " + bytes() + " bytes; at most " + Listing.size(MAX_BYTES) + " are allowed");
        }
    }

    private static void check(CodeFile file) {
        if (file == null || file.name() == null) {
            throw refusal("has a file without a name");
        }
        Optional<String> fault = FileNames.fault(file.name());
        if (fault.isPresent()) {
            throw refusal("has the name \"" + FileNames.printable(file.name()) + "\", which " + fault.get()
                    + "; only plain names inside the project's folder are allowed");
        }
        if (file.size() < 0 || file.size() > MAX_FILE_BYTES) {
            throw refusal("gives " + file.name() + " a size of " + file.size() + " bytes; 0 to "
                    + Listing.size(MAX_FILE_BYTES) + " are allowed");
        }
        if (file.sha256() == null || !file.sha256().matches(CodeFile.HASH_PATTERN)) {
            throw refusal("has no SHA-256 for " + file.name());
        }
    }

    private static BadInputException refusal(String fault) {
        return new BadInputException("the shared project " + fault);
    }
}
