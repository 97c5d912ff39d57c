package laconic.job.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import laconic.job.training.SourceFile;
import laconic.process.Pin;
import laconic.process.Scripts;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledCopiesTest {

    @TempDir
    Path top;

    private void write(String name, String text) throws IOException {
        Files.createDirectories(top.resolve(name).getParent());
        Files.writeString(top.resolve(name), text);
    }

    private List<SourceFile> sourcesIn(String folder) {
        Path project = top.resolve(folder);
        return SourceFile.withImports(
                Scripts.beside(project).script("train.py", List.of()).with(Map.of(Pin.PROJECT, project.toString())));
    }

    private Optional<String> difference() {
        List<String> python =
                new ArrayList<>(List.of("sh", top.resolve("python").toString()));
        python.addAll(PythonScripts.PYTHON);
        return InstalledCopies.difference(sourcesIn("here"), sourcesIn("first"), new Scripts(python, top, false, null));
    }

    @Test
    void anOlderInstalledCopyIsADifference() throws Exception {
        PythonScripts.assumePython("sys");
        write("python", "PYTHONPATH=$PYTHONPATH:" + top.resolve("installed") + " exec \"$@\"");
        for (String folder : List.of("first", "here")) {
            write(folder + "/train.py", "from shop import net");
        }
        for (String folder : List.of("first/src", "installed")) {
            write(folder + "/shop/__init__.py", "raise SystemExit('this file has run')");
            write(folder + "/shop/net.py", "import os\nFACTOR = 2\n");
        }
        assertThat(difference()).isEmpty();

        write("installed/shop/net.py", "import os\nFACTOR = 1\n");
        assertThat(difference().orElseThrow())
                .endsWith("installed/shop/net.py differs from the first machine's src/shop/net.py in line 2");
    }
}
