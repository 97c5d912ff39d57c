package laconic.job.code;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;

/** The files that {@code --share} sends. A file that it names is meant. In a folder that it names, a secret may be an oversight. */
final class AskedFiles {

    private static final int MAX_FILES = 1_000_000;

    private final Path root;
    private final Set<String> named;
    private final Set<Path> leftOut;
    private final Secrets secrets;
    private final LargeFiles large;
    private final SortedMap<String, Reason> files = new TreeMap<>();
    private final Map<String, Omission> omissions = new TreeMap<>();
    private final Set<String> folders = new HashSet<>();

    /**
     * All paths are real paths.
     *
     * @param large gets the files whose search for secrets may take long
     */
    AskedFiles(Path root, Set<String> named, Set<Path> leftOut, Secrets secrets, LargeFiles large) throws IOException {
        this.root = root;
        this.named = named;
        this.leftOut = leftOut;
        this.secrets = secrets;
        this.large = large;
        for (String name : named) {
            add(name);
        }
    }

    SortedMap<String, Reason> files() {
        return files;
    }

    /** What stays within the folders. A folder's name ends with a slash. */
    Map<String, Omission> omissions() {
        return omissions;
    }

    boolean isNamed(String name) {
        return named.contains(name);
    }

    /** Whether {@code --share} has decided on this file or folder. */
    boolean covers(String name) {
        return named.contains(name) || FolderScan.above(name).stream().anyMatch(folders::contains);
    }

    private void add(String name) throws IOException {
        Path path = root.resolve(name);
        if (!Files.exists(path)) {
            throw refusal(name, "does not exist; give a file or a folder of the project");
        }
        Path real = path.toRealPath();
        if (leftOut.stream().anyMatch(each -> real.startsWith(each) && Files.isDirectory(each))) {
            throw refusal(name, "belongs to this run or its state; copy what you need to another folder");
        }
        if (Files.isDirectory(real)) {
            folders.add(name);
            Files.walkFileTree(real, new Walk(name, real));
            String start = FolderScan.join(name, "");
            boolean isEmpty = files.tailMap(start).isEmpty()
                    || !files.tailMap(start).firstKey().startsWith(start);
            if (isEmpty && named.stream().noneMatch(each -> each.startsWith(start) && !each.equals(name))) {
                throw refusal(name, "has no file that can travel; hidden files and links out of it stay");
            }
        } else if (Files.isRegularFile(real)) {
            addFile(name, real);
        } else {
            throw refusal(name, "is neither a file nor a folder; give one of those");
        }
    }

    private void addFile(String name, Path file) {
        Optional<String> fault = FileNames.fault(name);
        if (fault.isPresent()) {
            throw refusal(name, fault.get() + ", so other machines would refuse it; rename or move it");
        }
        if (!Files.isReadable(file)) {
            throw refusal(name, "cannot be read; change its permissions");
        }
        files.put(name, Reason.ASKED);
        if (files.size() > MAX_FILES) {
            throw new BadInputException(
                    "--share names more than " + MAX_FILES + " files; pack them into fewer, larger files");
        }
    }

    private static BadInputException refusal(String name, String fault) {
        return new BadInputException(
                "--share names " + (name.isEmpty() ? "." : FileNames.printable(name)) + ", which " + fault);
    }

    private final class Walk extends SimpleFileVisitor<Path> {
        private final String folder;
        private final Path start;

        Walk(String folder, Path start) {
            this.folder = folder;
            this.start = start;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
            if (path.equals(start)) {
                return FileVisitResult.CONTINUE;
            }
            String name = nameOf(path);
            if (named.contains(name)) {
                return FileVisitResult.SKIP_SUBTREE;
            }
            boolean isEnvironment = path.endsWith(FileNames.BYTECODE_FOLDER) || FolderScan.isEnvironment(path);
            Optional<Omission> omission = byPlace(path, name)
                    .or(() -> Optional.of(Omission.ENVIRONMENT).filter(any -> isEnvironment));
            if (omission.isPresent()) {
                omissions.put(name + "/", omission.get());
                return FileVisitResult.SKIP_SUBTREE;
            }
            refuseCredentials(name);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
            String name = nameOf(path);
            if (named.contains(name)) {
                return FileVisitResult.CONTINUE;
            }
            Optional<Omission> omission = byPlace(path, name);
            if (omission.isPresent()) {
                omissions.put(name, omission.get());
            } else if (attributes.isRegularFile()) {
                addFound(name, path, attributes.size());
            } else if (attributes.isSymbolicLink() && leadsToFileInside(path)) {
                addFound(name, path.toRealPath(), Files.size(path));
            } else {
                omissions.put(name, attributes.isSymbolicLink() ? Omission.LINK : Omission.SPECIAL);
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path path, IOException failure) {
            if (path.equals(start) || byPlace(path, nameOf(path)).isEmpty()) {
                throw refusal(path.equals(start) ? folder : nameOf(path), "cannot be read; change its permissions");
            }
            return FileVisitResult.CONTINUE;
        }

        private String nameOf(Path path) {
            return FolderScan.join(folder, LocalFiles.name(start, path));
        }

        private Optional<Omission> byPlace(Path path, String name) {
            if (FileNames.lastPart(name).startsWith(".")) {
                return Optional.of(Omission.HIDDEN);
            }
            return Optional.of(Omission.RUN)
                    .filter(any -> leftOut.contains(path) || name.equals(FileNames.RUNS_FOLDER));
        }

        /** Inside the named folder or the project, and to nothing that would stay there. */
        private boolean leadsToFileInside(Path link) throws IOException {
            if (!Files.isRegularFile(link)) {
                return false;
            }
            Path target = link.toRealPath();
            Path inside = target.startsWith(start) ? start : root;
            return target.startsWith(inside)
                    && leftOut.stream().noneMatch(target::startsWith)
                    && Stream.of(LocalFiles.name(inside, target).split("/"))
                            .noneMatch(part -> part.startsWith(".") || Secrets.isNamedSo(part));
        }

        private void addFound(String name, Path file, long size) throws IOException {
            addFile(name, file);
            refuseCredentials(name);
            if (LargeFiles.includes(name, size)) {
                large.add(name, file, false);
                return;
            }
            Optional<String> secret = secrets.in(name, file);
            if (secret.isPresent()) {
                throw oversight(name, "holds " + secret.get());
            }
        }

        private void refuseCredentials(String name) {
            if (Secrets.isNamedSo(name)) {
                throw oversight(name, "is named like credentials");
            }
        }

        private BadInputException oversight(String name, String finding) {
            String printable = FileNames.printable(name);
            return new BadInputException(printable + " " + finding
                    + "; move it out of the shared folder, or add --share " + printable + " to send it as meant");
        }
    }
}
