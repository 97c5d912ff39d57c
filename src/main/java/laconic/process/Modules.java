package laconic.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Relates the name of a Python module, as {@code python -m} takes it, to its file. */
public final class Modules {

    /** Matches a module's name. */
    public static final String NAME = "[\\p{L}\\p{N}_][\\p{L}\\p{N}_-]*(\\.[\\p{L}\\p{N}_-]+)*";

    /** The file that runs for a package. */
    public static final String MAIN = "__main__.py";

    private static final String INIT = "__init__.py";

    /** Matches the names of the folders with Python's libraries. */
    private static final String LIBRARIES = "(site|dist)-packages|python3\\.\\d+t?";

    private Modules() {}

    /** The file that {@code python -m} would run, if the folder has it. */
    public static Optional<Path> fileIn(Path folder, String module) {
        String path = module.replace('.', '/');
        Path main = folder.resolve(path).resolve(MAIN);
        Stream<Path> files = Files.isRegularFile(main.resolveSibling(INIT))
                ? Stream.of(main)
                : Stream.of(folder.resolve(path + ".py"), main);
        return files.filter(Files::isRegularFile).findFirst();
    }

    /** The end of a file's path that the module's name stands for, such as {@code shop/train.py}. Empty for another module's file. */
    public static Optional<Path> pathOf(String module, Path file) {
        String path = module.replace('.', '/');
        return Stream.of(Path.of(path + ".py"), Path.of(path, MAIN))
                .filter(file::endsWith)
                .findFirst();
    }

    /**
     * The folder in which a script's absolute imports begin.
     *
     * @param file an absolute path
     * @param module null for a plain script
     */
    public static Path root(Path file, String module) {
        int depth = module == null
                ? 1
                : pathOf(module, file).map(Path::getNameCount).orElse(1);
        return file.resolve("../".repeat(depth)).normalize();
    }

    /** The {@link #root}. For an installed module it is the outermost package, because the libraries beside that are not the script's. */
    public static Path ownFolder(Path file, String module) {
        Path root = root(file, module);
        boolean isInstalled =
                module != null && String.valueOf(root.getFileName()).matches(LIBRARIES);
        return isInstalled ? root.resolve(root.relativize(file).getName(0)) : root;
    }

    /** The name that a file would have as a module of a package. The file's folder counts even without {@code __init__.py}. */
    public static String nameInPackage(Path file) {
        String name = file.getFileName().toString().replaceFirst("\\.py$", "");
        Path folder = file.getParent();
        while (folder.getParent() != null) {
            name = folder.getFileName() + "." + name;
            folder = folder.getParent();
            if (!Files.isRegularFile(folder.resolve(INIT))) {
                break;
            }
        }
        return name.replaceFirst("\\.__main__$", "");
    }
}
