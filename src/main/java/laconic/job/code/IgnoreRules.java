package laconic.job.code;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jgit.ignore.IgnoreNode;

/** The patterns of git that hold in one folder. Needs neither git nor a repository. */
final class IgnoreRules {

    /** The patterns of one file, and the folder that they are relative to. */
    private record Patterns(Path base, IgnoreNode node) {}

    /** The strongest first. */
    private final List<Patterns> layers;

    private IgnoreRules(List<Patterns> layers) {
        this.layers = layers;
    }

    /** What the repository around a folder says, without the folder's own .gitignore. */
    static IgnoreRules around(Path folder) throws IOException {
        IgnoreRules rules = new IgnoreRules(List.of());
        Path root = folder;
        while (root != null && !Files.exists(root.resolve(".git"))) {
            root = root.getParent();
        }
        if (root == null) {
            return rules;
        }
        rules = rules.with(root, gitFolder(root).resolve("info/exclude"));
        for (Path above = root; !above.equals(folder); above = above.resolve(folder.getName(above.getNameCount()))) {
            rules = rules.inside(above);
        }
        return rules;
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

    /** These rules with the folder's own .gitignore. */
    IgnoreRules inside(Path folder) throws IOException {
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
        return new IgnoreRules(more);
    }

    /** Skips a byte order mark, as git does. */
    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replaceFirst("^\\x{FEFF}", "");
    }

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
