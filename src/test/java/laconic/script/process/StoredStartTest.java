package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.Damages;
import laconic.math.Vectors;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
import laconic.script.vector.StoredVector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredStartTest {

    private static final String MODEL = "0".repeat(16);
    private static final float[] VALUES = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10};

    @TempDir
    private Path state;

    private Path run() throws IOException {
        return Files.createDirectories(state.resolve("workers/run"));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(state)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static StoredVector sent(StoredStart disk) {
        return disk.create(VALUES.length, Precision.FLOAT32).append(Parameters.of(VALUES), VALUES.length);
    }

    private static float[] valuesOf(StoredVector vector) {
        float[] values = new float[(int) vector.length()];
        vector.values().read(0, values.length, values, 0);
        return values;
    }

    private static byte[] encoded(float... values) {
        ByteBuffer bytes = ByteBuffer.allocate(values.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(values);
        return bytes.array();
    }

    private StoredStart continued(int range) throws IOException {
        String digest = ModelDescription.digest(MODEL, sent(new StoredStart(null, VALUES.length, null)));
        return new StoredStart(run(), range, new StoredStart.Expected(digest, VALUES.length, Precision.FLOAT32));
    }

    @Test
    void theFileThatTheScriptHasFilledBecomesTheRunsFile() throws IOException {
        StoredStart disk = new StoredStart(state.resolve("workers"), 1, null);
        StoredVector start = sent(disk);
        assertThat(files()).hasSize(1);
        Object inode = Files.getAttribute(files().getFirst(), "fileKey");

        disk.write(start, run());
        disk.discard();

        assertThat(files()).containsExactly(run().resolve("start"));
        assertThat(Files.getAttribute(run().resolve("start"), "fileKey")).isEqualTo(inode);
        assertThat(run().resolve("start")).hasBinaryContent(encoded(VALUES));
    }

    @Test
    void aContinuedRunReadsItsFileInPlaceAndOutlivesItsRemoval() throws IOException {
        Path file = Files.write(run().resolve("start"), encoded(VALUES));
        Object inode = Files.getAttribute(file, "fileKey");
        StoredStart disk = continued(1);

        StoredVector start = disk.find(MODEL, VALUES.length, Precision.FLOAT32);
        disk.write(start, run());

        assertThat(files()).containsExactly(file);
        assertThat(Files.getAttribute(file, "fileKey")).isEqualTo(inode);
        Files.write(file, new byte[Float.BYTES * VALUES.length]);
        Files.delete(file);
        assertThat(valuesOf(start)).containsOnly(0);
    }

    @Test
    void machinesWithOneFolderShareItsFile() throws IOException {
        Path file = Files.write(run().resolve("start"), encoded(VALUES));
        StoredStart disk = new StoredStart(state.resolve("workers"), 1, null);
        StoredVector start = sent(disk);

        disk.write(start, run());

        assertThat(files()).containsExactly(file);
        Files.write(file, new byte[Float.BYTES * VALUES.length]);
        assertThat(valuesOf(start)).containsOnly(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void aDamagedInitialModelIsNamedAndWrittenAgain(int range) throws Exception {
        Path file = Files.write(run().resolve("start"), encoded(VALUES));

        Damages.each(file, Float.BYTES * VALUES.length, damage -> {
            StoredStart disk = continued(range);
            assertThat(disk.find(MODEL, VALUES.length, Precision.FLOAT32)).isNull();
            assertThat(damage.isNamed()).isEqualTo(!damage.isDeleted());
            disk.write(sent(disk), run());
            assertThat(file).hasBinaryContent(encoded(VALUES));
            assertThat(files()).containsExactly(file);
        });
    }

    @Test
    void neitherARunThatNeverBeginsNorAKilledOneLeavesItsFile() throws IOException {
        Files.write(state.resolve("unfinished-of-a-killed-process.new"), encoded(VALUES));
        StoredStart disk = new StoredStart(state.resolve("workers"), 1, null);
        sent(disk); // This script dies, and is started again.
        StoredVector start = sent(disk);

        disk.discard();

        assertThat(files()).isEmpty();
        assertThat(valuesOf(start)).containsExactly(VALUES);
    }

    @ParameterizedTest
    @EnumSource
    void zerosAreHolesAndCountInTheDigest(Precision precision) throws Exception {
        float[] values = new float[1_000_003];
        Random random = new Random(1);
        IntStream.range(500_000, 501_000).forEach(j -> values[j] = random.nextFloat());
        values[7] = -0f;
        StoredStart disk = new StoredStart(run(), 1, null);
        Parameters source = Parameters.of(values);
        StoredVector start = disk.create(values.length, precision)
                .append(precision.encode(source, 0, 5))
                .append((from, count, into, at) -> source.read(5 + from, count, into, at), values.length - 5);

        disk.write(start, run());

        double[] wide =
                IntStream.range(0, values.length).mapToDouble(j -> values[j]).toArray();
        assertThat(start.digest()).isEqualTo(Vectors.digest(wide));
        assertThat(encoded(valuesOf(start))).isEqualTo(encoded(values));
        Process du = new ProcessBuilder("du", "-k", run().resolve("start").toString()).start();
        assertThat(Integer.parseInt(du.inputReader().readLine().split("\\s")[0]))
                .isLessThan(1000);
    }
}
