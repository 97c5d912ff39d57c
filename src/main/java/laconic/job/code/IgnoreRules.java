package laconic.job.code;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import org.eclipse.jgit.ignore.IgnoreNode;

/** What git tracks and ignores in one folder. The patterns need neither git nor a repository. */
final class IgnoreRules {

    /** The patterns of one file, and the folder that they are relative to. */
    private record Patterns(Path base, IgnoreNode node) {}

    /** The names of the tracked files, and the folder that they are relative to. */
    private record Tracked(Path base, NavigableSet<String> names) {}

    private final Git git;
    private final Tracked tracked;

    /** The strongest first. */
    private final List<Patterns> layers;

    private IgnoreRules(Git git, Tracked tracked, List<Patterns> layers) {
        this.git = git;
        this.tracked = tracked;
        this.layers = layers;
    }

    /** The rules in a project's folder, with those of the repository around it. */
    static IgnoreRules of(Path folder, Git git) throws IOException {
        Path root = folder;
        while (root != null && !isRepository(root)) {
            root = root.getParent();
        }
        if (root == null) {
            return new IgnoreRules(git, new Tracked(folder, Collections.emptyNavigableSet()), List.of())
                    .with(folder, git.usualIgnoreList())
                    .withOwnList(folder);
        }
        IgnoreRules rules = new IgnoreRules(git, new Tracked(folder, git.tracked(folder)), List.of())
                .with(root, git.ignoreList(root))
                .with(root, gitFolder(root).resolve("info/exclude"));
        for (Path above = root; !above.equals(folder); above = above.resolve(folder.getName(above.getNameCount()))) {
            rules = rules.withOwnList(above);
        }
        return rules.withOwnList(folder);
    }

    static boolean isRepository(Path folder) {
        return Files.exists(folder.resolve(".git"));
    }

    /** In a worktree or a submodule, .git is a file that names the folder. */
    private static Path gitFolder(Path root) throws IOException {
        Path git = root.resolve(".git");
        if (Files.isRegularFile(git)) {
            git = root.resolve(text(git).replaceFirst("^gitdir:", "").strip());
        }
        Path common = git.resolve("commondir");
        return Files.isRegularFile(common) ? git.resolve(text(common).strip()) : git;
    }

    /** The rules in a subfolder. A nested repository begins anew. */
    IgnoreRules inside(Path folder) throws IOException {
        return isRepository(folder) ? of(folder, git) : withOwnList(folder);
    }

    private IgnoreRules withOwnList(Path folder) throws IOException {
        return with(folder, folder.resolve(".gitignore"));
    }

    private IgnoreRules with(Path base, Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return this;
        }
        IgnoreNode node = new IgnoreNode();
        node.parse(file.toString(), new ByteArrayInputStream(text(file).getBytes(StandardCharsets.UTF_8)));
        List<Patterns> more = new ArrayList<>(layers);
        more.add(0, new Patterns(base, node));
        return new IgnoreRules(git, tracked, more);
    }

    /** Skips a byte order mark, as git does. */
    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replaceFirst("^\\x{FEFF}", "");
    }

    /** Whether git tracks the file, or something in the folder. */
    boolean tracks(Path path) {
        String name = LocalFiles.name(tracked.base(), path);
        String next = tracked.names().ceiling(name + "/");
        return tracked.names().contains(name) || next != null && next.startsWith(name + "/");
    }

    /** By the patterns alone, and without regard to the folders above. */
    boolean ignores(Path path, boolean isFolder) {
        for (Patterns layer : layers) {
            Boolean verdict = layer.node().checkIgnored(LocalFiles.name(layer.base(), path), isFolder);
            if (verdict != null) {
                return verdict;
            }
        }
        return false;
    }
}
