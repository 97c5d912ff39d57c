package laconic.research.claims;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.research.batch.SeedRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests exporting the catalogue of papers' claims. {@link laconic.command.ReproduceTest} checks some of the claims. */
class ClaimsTest {

    @TempDir
    private Path directory;

    @Test
    void aFileThatCannotBeWrittenEndsTheExport() throws IOException {
        Claim claim = Counterexample.claims().get(0);
        Files.createDirectory(directory.resolve("002-dcgd.conf")); // where a file is to be
        Laboratory laboratory = new Laboratory(directory, SeedRange.parse("1..1"), directory);

        assertThatThrownBy(() -> Claims.export(claim, laboratory)).isInstanceOf(UncheckedIOException.class);
    }
}
