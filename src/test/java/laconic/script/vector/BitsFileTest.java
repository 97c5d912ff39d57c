package laconic.script.vector;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import laconic.compress.BlockSigns;
import laconic.compress.Payload;
import laconic.compress.Wire;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import laconic.math.StateVector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BitsFileTest {

    private static final int RANGE = 1024;

    @Test
    void rangesShareABatchWhileItHasRoom(@TempDir Path folder) throws IOException {
        double[] ones = new double[RANGE];
        Arrays.fill(ones, 1);
        Payload signs = new BlockSigns(1)
                .encoder(RANGE, Wire.FLOAT32)
                .encode(ones, new SeededRandomness(1, 2).draw(Purpose.UP, 0, 0));
        BitsFile file = new BitsFile(folder, 20); // A range has four rows of two planes.
        for (int range = 0; range < 9; range++) {
            PayloadSum sum = new PayloadSum(range * RANGE, StateVector.packedZeros(RANGE));
            sum.add(signs, 1);
            sum.add(signs, -1);
            assertThat(file.offer(sum)).isTrue();
        }

        JsonNode bits = new ObjectMapper().valueToTree(file.write());

        assertThat(bits.findValuesAsText("rows")).containsExactly("8", "8", "8", "8", "4");
        assertThat(bits.findValuesAsText("at")).containsExactly("0", "544", "1088", "1632", "2176");
        assertThat(bits.at("/batches/1/spans")).hasToString("[[2048,3072,0],[3072,4096,1024]]");
        assertThat(Files.size(Path.of(bits.get("path").textValue()))).isEqualTo(9 * 4 * 2 * (32 + 2));
    }
}
