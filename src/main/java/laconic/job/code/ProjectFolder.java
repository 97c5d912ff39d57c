package laconic.job.code;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import laconic.experiment.BadInputException;

/** The folder in which a machine receives a project. A reception replaces and deletes only what an earlier reception wrote. */
public final class ProjectFolder {

    /** What a reception needs, and what it would change. */
    public static final class Plan {

        private final Project offered;
        private final List<CodeFile> wanted;
        private final List<String> changes;

        private Plan(Project offered, List<CodeFile> wanted, List<String> changes) {
            this.offered = offered;
            this.wanted = List.copyOf(wanted);
            this.changes = List.copyOf(changes);
        }

        /** The names for {@link SharedProject#send}. */
        public List<String> wanted() {
            return wanted.stream().map(CodeFile::name).toList();
        }

        /** What is new, changed or removed since the last reception; empty at the first. */
        public List<String> changes() {
            return changes;
        }
    }

    private final Path folder;

    public ProjectFolder(Path folder) {
        this.folder = folder.toAbsolutePath();
    }

    /**
     * Writes nothing.
     *
     * @throws BadInputException if the list is not allowed, or does not fit into this folder
     */
    public Plan plan(Project offered) {
        offered.check();
        Comparison comparison = compare(offered);
        return new Plan(offered, comparison.toWrite(), comparison.receipt().changes(offered));
    }

    /**
     * Reads what {@link SharedProject#send} wrote for the plan's wanted names, also if there are none. Writes only after every check.
     *
     * @return notices for the user
     * @throws BadInputException if the contents are refused, or the folder cannot take them
     * @throws IOException if the stream breaks
     */
    public List<String> receive(Plan plan, DataInputStream in) throws IOException {
        Map<String, byte[]> contents = Transfer.read(plan.wanted, in);
        // The plan may have waited long for consent.
        Comparison comparison = compare(plan.offered);
        for (CodeFile file : comparison.toWrite()) {
            if (!contents.containsKey(file.name())) {
                throw new BadInputException(
                        folder.resolve(file.name()) + " changed while the project was received; start again");
            }
        }
        try {
            apply(comparison, contents);
            record(plan.offered, comparison.kept());
        } catch (IOException e) {
            throw new BadInputException(
                    "the shared project cannot be written to " + folder + " (" + e
                            + "); start in a writable folder with enough space",
                    e);
        }
        return comparison.kept().isEmpty()
                ? List.of()
                : List.of("this machine keeps its own version of " + Listing.names(comparison.kept()));
    }

    private Comparison compare(Project offered) {
        try {
            return new Comparison(folder, offered);
        } catch (InvalidPathException e) {
            throw new BadInputException(
                    "the shared name " + e.getInput()
                            + " cannot be a file's name here; rename the file, or set a UTF-8 locale such as LC_ALL=C.UTF-8",
                    e);
        } catch (IOException e) {
            throw new BadInputException(folder + " cannot be read (" + e + "); start in an empty folder", e);
        }
    }

    private void apply(Comparison comparison, Map<String, byte[]> contents) throws IOException {
        if (!comparison.toWrite().isEmpty()) {
            Files.createDirectories(folder.toFile().getCanonicalFile().toPath());
            Receipt.read(folder).with(comparison.toWrite()).write(folder);
        }
        for (String name : comparison.toDelete()) {
            delete(name);
        }
        for (CodeFile file : comparison.toWrite()) {
            Path path = folder.resolve(file.name());
            if (!Files.isDirectory(path.getParent())) {
                Files.createDirectories(path.getParent());
            }
            LocalFiles.replace(path, contents.get(file.name()), file.isExecutable());
            Bytecode.deleteBeside(path);
        }
    }

    /** Also deletes the folders that become empty, because Python would import one as a package. */
    private void delete(String name) throws IOException {
        Path path = folder.resolve(name);
        Files.deleteIfExists(path);
        for (int depth = FileNames.folders(name).size(); depth > 0; depth--) {
            Bytecode.deleteBeside(path);
            path = path.getParent();
            if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                    || !path.toFile().delete()) {
                return;
            }
        }
    }

    /** A read-only folder that has the project already needs no record. */
    private void record(Project offered, Set<String> kept) throws IOException {
        Receipt earlier = Receipt.read(folder);
        Set<String> received = new HashSet<>(earlier.receivedNames());
        received.removeAll(kept);
        Receipt receipt = new Receipt(offered.files().stream()
                .map(file -> Receipt.Entry.of(file, received.contains(file.name())))
                .toList());
        if (!receipt.equals(earlier) && Files.isWritable(folder)) {
            receipt.write(folder);
        }
    }
}
