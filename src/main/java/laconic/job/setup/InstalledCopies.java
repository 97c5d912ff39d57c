package laconic.job.setup;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import laconic.job.training.SourceFile;
import laconic.process.Scripts;
import laconic.script.process.doctor.PythonChecks;

/** Compares the first machine's own packages with the copies that this machine has installed in place of their sources. */
final class InstalledCopies {

    private InstalledCopies() {}

    /** Asks Python, but only if this machine lacks such sources. */
    static Optional<String> difference(List<SourceFile> own, List<SourceFile> firsts, Scripts scripts) {
        List<SourceFile> lacking = firsts.stream()
                .filter(SourceFile::mayBeInstalled)
                .filter(each -> !each.name().endsWith("/_version.py")) // A build writes it.
                .toList();
        if (lacking.isEmpty() || own.isEmpty() || own.stream().anyMatch(SourceFile::mayBeInstalled)) {
            return Optional.empty();
        }
        List<String> files = PythonChecks.filesOfImports(
                scripts, lacking.stream().map(InstalledCopies::moduleOf).toList());
        return IntStream.range(0, Math.min(files.size(), lacking.size()))
                .filter(k -> files.get(k).endsWith(".py"))
                .mapToObj(k -> difference(SourceFile.of(Path.of(files.get(k))), lacking.get(k)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> difference(SourceFile installed, SourceFile firsts) {
        return Optional.of(installed)
                .filter(each -> !each.digest().equals(firsts.digest()))
                .map(each -> "the installed module " + each.difference(firsts));
    }

    private static String moduleOf(SourceFile file) {
        return file.name()
                .replaceAll("^(\\.\\./)*(src/)?|(/__init__)?\\.py$", "")
                .replace('/', '.');
    }
}
