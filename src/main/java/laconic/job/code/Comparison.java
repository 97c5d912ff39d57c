package laconic.job.code;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;

/** Compares an offered project with a folder, and decides for each file: write, delete, leave, or refuse the project. Only reads. */
final class Comparison {

    private final Path folder;
    private final Receipt receipt;
    private final Project offered;
    private final Set<String> written;
    private final Digests digests;
    private final List<CodeFile> toWrite = new ArrayList<>();

    /** The files of this machine that stand in the way, with the conflict of each. */
    private final Map<String, String> conflicts = new LinkedHashMap<>();

    /** By name, the digests. */
    private final Map<String, String> toDelete = new TreeMap<>();

    /** The names of {@link #toDelete}, by their folded form. */
    private final Map<String, String> foldedToDelete = new HashMap<>();

    /** @param written the files that a script has written here. They are no edits of the user */
    Comparison(Path folder, Project offered, Set<String> written, Digests digests) throws IOException {
        this.folder = folder;
        this.offered = offered;
        this.written = written;
        this.digests = digests;
        receipt = Receipt.read(folder);
        digests.meter().begin("comparing this folder with the shared files", 0, offered.bytes());
        Set<String> unshared = new TreeSet<>(receipt.receivedNames());
        offered.files().forEach(file -> unshared.remove(file.name()));
        for (String name : unshared) {
            decideUnshared(name);
        }
        for (CodeFile file : offered.files()) {
            decide(file);
        }
        refuseConflicts();
    }

    Receipt receipt() {
        return receipt;
    }

    List<CodeFile> toWrite() {
        return toWrite;
    }

    /** By name, the digests. */
    Map<String, String> toDelete() {
        return toDelete;
    }

    /** What a correction adds, changes and removes; empty at the first reception. */
    List<String> changes() {
        Set<String> earlier = receipt.receivedNames();
        Map<Boolean, List<String>> isChanged =
                toWrite.stream().map(CodeFile::name).collect(Collectors.partitioningBy(earlier::contains));
        return Stream.of(
                        Map.entry("new", isChanged.get(false)),
                        Map.entry("changed", isChanged.get(true)),
                        Map.entry("removed", List.copyOf(toDelete.keySet())))
                .filter(each -> !earlier.isEmpty() && !each.getValue().isEmpty())
                .map(each -> each.getKey() + ": " + Listing.names(each.getValue()))
                .toList();
    }

    /** Whether the folder has the project. A read-only folder then needs no record. */
    boolean isComplete() {
        return toWrite.isEmpty()
                && toDelete.isEmpty()
                && (receipt.of(offered).equals(receipt) || !Files.isWritable(folder));
    }

    private void decideUnshared(String name) throws IOException {
        Path path = folder.resolve(name);
        if (firstLink(name).isPresent() || !Files.isRegularFile(path)) {
            return;
        }
        String digest = digests.of(path);
        if (receipt.hasReceived(name, digest)) {
            requireWritable(name);
            toDelete.put(name, digest);
            foldedToDelete.put(FileNames.folded(name), name);
        } else if (FileNames.isCodeOrSettings(name) && !written.contains(name)) {
            conflicts.put(name, "is no longer shared");
        }
    }

    private void decide(CodeFile file) throws IOException {
        String name = file.name();
        Path path = folder.resolve(name);
        Optional<String> link = firstLink(name);
        boolean isPresent = Files.isRegularFile(path) && !isDeleted(name);
        String digest = isPresent ? digests.of(path) : "";
        boolean isReceived = isPresent && link.isEmpty() && receipt.hasReceived(name, digest);
        boolean hasNewFlag = isReceived && !receipt.hasReceived(file);
        if (digest.equals(file.sha256()) && !hasNewFlag) {
            return;
        }
        if (link.isPresent()) {
            throw new BadInputException("the shared file " + name + " would be written through the link "
                    + folder.resolve(link.get()) + "; remove the link, or start in an empty folder");
        }
        if (isPresent && !isReceived && !written.contains(name)) {
            conflicts.put(name, "differs from the shared file");
            return;
        }
        requireRoom(name);
        requireWritable(name);
        toWrite.add(file);
    }

    private void refuseConflicts() {
        List<String> names = List.copyOf(conflicts.keySet());
        if (names.size() == 1) {
            throw new BadInputException(folder.resolve(names.getFirst()) + " was made or edited on this machine, and "
                    + conflicts.get(names.getFirst()) + "; move the file away, or start in an empty folder");
        }
        if (names.size() > 1) {
            throw new BadInputException(names.size() + " files in " + folder
                    + " were made or edited on this machine, and are not as the run shares them: "
                    + Listing.names(names) + "; move them away, or start in an empty folder");
        }
    }

    private Optional<String> firstLink(String name) {
        return Stream.concat(FileNames.folders(name).stream(), Stream.of(name))
                .filter(part -> Files.isSymbolicLink(folder.resolve(part)))
                .findFirst();
    }

    /** Where a file system ignores letter case, a deleted file has several names. */
    private boolean isDeleted(String name) throws IOException {
        String deleted = foldedToDelete.get(FileNames.folded(name));
        return deleted != null && Files.isSameFile(folder.resolve(deleted), folder.resolve(name));
    }

    private void requireRoom(String name) throws IOException {
        for (String above : FileNames.folders(name)) {
            Path path = folder.resolve(above);
            if (Files.exists(path) && !Files.isDirectory(path) && !isDeleted(above)) {
                throw inTheWay(path, name);
            }
        }
        Path path = folder.resolve(name);
        if (Files.exists(path) && !Files.isRegularFile(path) && !vanishes(path)) {
            throw inTheWay(path, name);
        }
    }

    /** Whether the deletions leave nothing of a file or a folder. */
    private boolean vanishes(Path path) throws IOException {
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            return toDelete.containsKey(LocalFiles.name(folder, path));
        }
        List<Path> inside;
        try (Stream<Path> paths = Files.list(path)) {
            inside = paths.filter(each -> !Bytecode.isFolder(each)).toList();
        }
        for (Path each : inside) {
            if (!vanishes(each)) {
                return false;
            }
        }
        return !inside.isEmpty();
    }

    private static BadInputException inTheWay(Path path, String name) {
        return new BadInputException(
                path + " is in the way of the shared file " + name + "; move that away, or start in an empty folder");
    }

    private void requireWritable(String name) {
        Path above = folder.resolve(name).getParent();
        while (!Files.isDirectory(above)) {
            above = above.getParent();
        }
        if (!Files.isWritable(above)) {
            throw new BadInputException(
                    above + " cannot be written to, but " + name + " must change; start in a writable folder");
        }
    }
}
