package laconic.job.code;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import laconic.experiment.BadInputException;

/** An immutable snapshot of a project in memory. Later edits in the folder do not reach it. */
public final class SharedProject {

    private final Project project;
    private final Map<String, byte[]> contents;
    private final List<String> omissionLines;

    private SharedProject(List<CodeFile> files, Map<String, byte[]> contents, List<String> omissionLines) {
        this.project = new Project(List.copyOf(files));
        this.contents = Map.copyOf(contents);
        this.omissionLines = omissionLines;
    }

    /**
     * Selects the files that travel. Relative paths start at the folder.
     *
     * @param leftOut files and folders that stay, such as the run directory; they need not exist
     * @throws BadInputException if the project is past a limit or cannot be read, or if the script would not travel
     */
    public static SharedProject of(Path folder, Path script, List<Path> leftOut) {
        try {
            Path root = folder.toRealPath();
            String scriptName = scriptName(folder.toAbsolutePath().normalize(), root, script);
            Set<Path> staying = new HashSet<>();
            for (Path path : leftOut) {
                if (Files.exists(root.resolve(path))) {
                    staying.add(root.resolve(path).toRealPath());
                }
            }
            Selection selection = new Selection(root, staying);
            selection.requireScript(scriptName);
            List<CodeFile> files = new ArrayList<>();
            for (Map.Entry<String, byte[]> each : selection.contents().entrySet()) {
                boolean isExecutable = LocalFiles.isExecutable(root.resolve(each.getKey()));
                files.add(CodeFile.of(each.getKey(), each.getValue(), isExecutable));
            }
            SharedProject shared = new SharedProject(files, selection.contents(), selection.lines());
            shared.project.check();
            return shared;
        } catch (IOException | InvalidPathException e) {
            throw new BadInputException(
                    "the project in " + folder + " cannot be read (" + e + "); only a readable folder can be shared",
                    e);
        }
    }

    /** The name as the user wrote it, if that lies in the folder: the other machines start the script by that name. */
    private static String scriptName(Path folder, Path root, Path script) throws IOException {
        Path path = folder.resolve(script).normalize();
        if (path.startsWith(folder)) {
            return LocalFiles.name(folder, path);
        }
        if (Files.isRegularFile(path)) {
            path = path.getParent().toRealPath().resolve(path.getFileName());
        }
        if (!path.startsWith(root)) {
            throw new BadInputException("the script " + script + " is outside the shared folder " + root
                    + "; start in a folder that contains the script");
        }
        return LocalFiles.name(root, path);
    }

    /** Exactly the received files, to share them again. Empty if one is missing or differs. */
    public static Optional<SharedProject> ofReceived(Path folder, Project received) {
        received.check();
        Map<String, byte[]> contents = new HashMap<>();
        try {
            for (CodeFile file : received.files()) {
                Path path = folder.resolve(file.name());
                if (!Files.isRegularFile(path)) {
                    return Optional.empty();
                }
                byte[] content = LocalFiles.read(path);
                if (!file.matches(content)) {
                    return Optional.empty();
                }
                contents.put(file.name(), content);
            }
        } catch (IOException | InvalidPathException unreadable) {
            return Optional.empty();
        }
        return Optional.of(new SharedProject(received.files(), contents, List.of()));
    }

    public Project project() {
        return project;
    }

    /** What is shared, what is left out, and why. */
    public List<String> description() {
        List<String> lines = new ArrayList<>();
        lines.add("sharing " + Listing.amount(project.files().size(), project.bytes()) + ":");
        lines.addAll(Listing.summary(project));
        lines.addAll(omissionLines);
        return lines;
    }

    /**
     * Writes the contents of these files for {@link ProjectFolder#receive}, and flushes.
     *
     * @throws IOException also, before any byte is written, if a name is not shared or is repeated
     */
    public void send(List<String> names, DataOutputStream out) throws IOException {
        Set<String> asked = new HashSet<>();
        for (String name : names) {
            if (name == null || !contents.containsKey(name)) {
                throw new IOException(
                        "a machine asked for " + FileNames.printable(String.valueOf(name)) + ", which is not shared");
            }
            if (!asked.add(name)) {
                throw new IOException("a machine asked for " + name + " twice");
            }
        }
        Transfer.write(names.stream().map(contents::get).toList(), out);
    }
}
