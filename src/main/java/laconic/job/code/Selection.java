package laconic.job.code;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import laconic.experiment.BadInputException;

/** Chooses the files of a project that travel. Each needs a {@link Reason}, so what nobody has thought of stays. */
final class Selection {

    /**
     * Relative paths start at the folder.
     *
     * @param module null for a plain script
     * @param words first the typed experiment file or script, then the script's arguments and the values of {@code --set}
     * @param asked the files and folders of {@code --share}
     * @param leftOut the run's own directories, its state and its invitation; they need not exist
     * @param written the names of files that the script has written in earlier runs
     * @param secrets the literal texts of this run's secret
     */
    record Request(
            Path folder,
            Path script,
            String module,
            List<String> words,
            List<Path> asked,
            List<Path> leftOut,
            Set<String> written,
            List<String> secrets) {}

    private final SortedMap<String, Reason> files;
    private final List<String> omissionLines;

    private Selection(Request request, Git git) throws IOException {
        Path root = request.folder().toRealPath();
        String script = nameOf(request.script(), request.folder())
                .orElseThrow(() -> new BadInputException("the script " + request.script()
                        + " is outside the shared folder " + root + "; start in a folder that contains the script"));
        Set<Path> leftOut = leftOut(root, request.leftOut());
        Secrets secrets = new Secrets(request.secrets());
        LargeFiles large = new LargeFiles(secrets, LargeFiles.SEARCHED_BYTES);
        AskedFiles asked = new AskedFiles(root, askedNames(request), leftOut, secrets, large);
        FolderScan scan = new FolderScan(root, leftOut, request.written(), git);
        DefaultFiles defaults = new DefaultFiles(scan, asked, script, request.module(), request.words());
        for (String name : defaults.files().keySet()) {
            Optional<String> secret = asked.isNamed(name) ? Optional.empty() : secrets.in(name, scan.path(name));
            if (secret.isPresent()) {
                throw new BadInputException(name + " holds " + secret.get() + "; take that out, or add --share " + name
                        + " to send the file as meant");
            }
            if (LargeFiles.isArchive(name) && !asked.files().containsKey(name)) {
                large.add(name, scan.path(name), true);
            }
        }
        // No copy, because there may be a million names.
        files = asked.files();
        files.putAll(defaults.files());
        requireDistinctNames();
        omissionLines = new ArrayList<>(OmissionLines.of(scan, defaults, asked, files.keySet()));
        Set<String> unsearched = large.search();
        if (!unsearched.isEmpty()) {
            omissionLines.add("not searched for secrets, for their size or format: " + Listing.names(unsearched));
        }
        if (git.hasFailed()) {
            omissionLines.add("git ls-files has failed or git is missing, so no file counts as tracked");
        }
    }

    /** @throws BadInputException if a secret would travel, if the script would not, or if {@code --share} names what cannot */
    static Selection of(Request request) {
        return of(request, System.getenv());
    }

    /** @param environment the variables for git */
    static Selection of(Request request, Map<String, String> environment) {
        try {
            return new Selection(request, new Git(environment));
        } catch (IOException | UncheckedIOException | InvalidPathException e) {
            throw new BadInputException(
                    "the project in " + request.folder() + " cannot be read (" + e.getMessage()
                            + "); only a readable folder can be shared",
                    e);
        }
    }

    /** The names are relative to the folder, and have slashes. Some may be links to the files that travel. */
    SortedMap<String, Reason> files() {
        return Collections.unmodifiableSortedMap(files);
    }

    /** What stays, and why. */
    List<String> omissionLines() {
        return Collections.unmodifiableList(omissionLines);
    }

    private static Set<String> askedNames(Request request) throws IOException {
        Set<String> names = new TreeSet<>();
        for (Path path : request.asked()) {
            if (path.toString().isEmpty()) {
                throw new BadInputException("--share has an empty path; give a file or a folder of the project");
            }
            names.add(
                    nameOf(path, request.folder())
                            .orElseThrow(
                                    () -> new BadInputException(
                                            "--share names " + path
                                                    + ", which is outside the project's folder; link to it from there with ln -s, and name the link")));
        }
        return names;
    }

    /** The name as the user wrote it, if that lies in the folder: the other machines use the file by that name. */
    private static Optional<String> nameOf(Path typed, Path project) throws IOException {
        Path folder = project.toAbsolutePath().normalize();
        Path path = folder.resolve(typed).normalize();
        if (path.startsWith(folder)) {
            return Optional.of(LocalFiles.name(folder, path));
        }
        for (Path above = path; above != null; above = above.getParent()) {
            if (Files.isDirectory(above) && Files.isSameFile(above, folder)) {
                return Optional.of(LocalFiles.name(above, path));
            }
        }
        return Optional.empty();
    }

    /** A project may itself lie in such a folder. */
    private static Set<Path> leftOut(Path root, List<Path> paths) throws IOException {
        Set<Path> real = new HashSet<>();
        for (Path path : paths) {
            if (Files.exists(root.resolve(path))) {
                real.add(root.resolve(path).toRealPath());
            }
        }
        real.removeIf(root::startsWith);
        return real;
    }

    private void requireDistinctNames() {
        DistinctNames names = new DistinctNames();
        for (String name : files.keySet()) {
            if (!names.add(name)) {
                throw new BadInputException(
                        "the name " + name
                                + " differs from another only by letter case, which some machines cannot tell apart; rename one");
            }
        }
    }
}
