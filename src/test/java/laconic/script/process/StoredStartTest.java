package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Random;
import java.util.function.Predicate;
import laconic.Damages;
import laconic.script.vector.Precision;
import laconic.script.vector.StoredVector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredStartTest {

    @TempDir
    private Path folder;

    @Test
    void aDamagedInitialModelIsNamedAndWrittenAgain() throws Exception {
        byte[] values = new byte[40];
        new Random(1).nextBytes(values);
        StoredVector start = new StoredVector(10, 10, Precision.FLOAT32).append(values);
        Predicate<StoredVector> isRunsStart = each -> each.digest() == start.digest();
        StoredStart stored = new StoredStart(folder, 10, Precision.FLOAT32, 10);
        stored.write(start);

        Damages.each(folder.resolve("start"), values.length, damage -> {
            assertThat(stored.read(isRunsStart)).isNull();
            assertThat(damage.isNamed()).isEqualTo(!damage.isDeleted());
            stored.write(start);
            assertThat(folder.resolve("start")).hasBinaryContent(values);
        });
    }
}
