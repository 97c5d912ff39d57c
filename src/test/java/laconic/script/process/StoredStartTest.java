package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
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

    @Test
    void aVectorReadsTheStoredFileAndOutlivesItsRemoval() throws Exception {
        StoredVector start = new StoredVector(2, 1, Precision.FLOAT32).append(encoded(1, 2));
        new StoredStart(folder, 2, Precision.FLOAT32, 1).write(start);
        float[] values = new float[2];

        Files.write(folder.resolve("start"), encoded(3, 4));
        Files.delete(folder.resolve("start"));
        start.values().read(0, 2, values, 0);

        assertThat(values).containsExactly(3, 4);
    }

    private static byte[] encoded(float first, float second) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return bytes.putFloat(first).putFloat(second).array();
    }
}
