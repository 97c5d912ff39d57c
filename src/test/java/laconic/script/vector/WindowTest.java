package laconic.script.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import laconic.math.ModelSpan;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WindowTest {

    @Test
    void spansLieOneBehindTheOtherAndALargeRoundsMemoryIsFreed(@TempDir Path folder) throws IOException {
        Window window = new Window(folder, 1000, Precision.FLOAT32);
        window.place(new ModelSpan(700, 800));

        assertThat(window.place(ModelSpan.all(1000)))
                .containsExactly(
                        new Window.Placed(new ModelSpan(0, 700), 100),
                        new Window.Placed(new ModelSpan(700, 800), 0),
                        new Window.Placed(new ModelSpan(800, 1000), 800));

        float[] values = {1, 2};
        window.memory().put(9, values, 0, 2);
        window.clear();
        window.place(new ModelSpan(500, 510));
        window.clear();
        window.memory().get(9, values, 0, 2);
        window.discard();

        assertThat(values).containsExactly(1, 0);
    }
}
