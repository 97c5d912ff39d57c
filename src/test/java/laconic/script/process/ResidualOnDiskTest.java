package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.store.FloatFile;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ResidualOnDiskTest {

    @ParameterizedTest
    @EnumSource(names = {"AUTOMATIC", "OWN_DATA", "MEAN"})
    void aServerComputesTheSameBitsOnItsDisk(LongRun.Kind kind, @TempDir Path directory) {
        List<FloatFile> files = new ArrayList<>();
        LongRun onDisk = new LongRun(kind, directory).halfOnDisk(count -> {
            files.add(new FloatFile(directory, count));
            return files.getLast();
        });

        assertThat(onDisk.digests()).isEqualTo(new LongRun(kind, directory).digests());

        float[] residual = new float[100];
        files.getLast().read(0, residual.length, residual, 0);
        assertThat(files).hasSize(1);
        assertThat(residual).isNotEqualTo(new float[100]);
    }
}
