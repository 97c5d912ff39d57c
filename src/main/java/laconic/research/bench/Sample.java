package laconic.research.bench;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.Randomness;
import laconic.math.SeededRandomness;
import laconic.objective.DenseRows;
import laconic.objective.Network;
import laconic.objective.NetworkShape;
import laconic.objective.Normal;
import laconic.objective.Samples;

/** The test vectors of compression benchmarks: Gaussian noise, or a network's gradient. A codec may be fast on one kind only. */
enum Sample {
    /** Entries from N(0, 1). */
    GAUSSIAN,
    /**
     * The gradient of a network with one hidden layer on images whose corners are black, as those of handwritten digits: exact zeros
     * where a pixel or a unit is off, and layers of very different size.
     */
    GRADIENT;

    private static final Randomness RANDOMNESS = new SeededRandomness(1, 1);
    private static final int SIDE = 28;
    private static final int CLASSES = 10;
    private static final int IMAGES = 32;

    /** One of length d, the same each time. */
    double[] of(int d) {
        if (this == GAUSSIAN) {
            return Normal.vector(RANDOMNESS.draw(Purpose.DATA, 0, 0), d);
        }
        int hidden = Math.max(1, (d - CLASSES) / (SIDE * SIDE + 1 + CLASSES) + 1);
        NetworkShape shape = new NetworkShape(List.of(SIDE * SIDE, hidden, CLASSES));
        double[] gradient = new double[shape.dimension()];
        new Network(images(), shape, 0).gradient(shape.start(RANDOMNESS), gradient);
        return Arrays.copyOf(gradient, d);
    }

    private static Samples images() {
        double[][] pixels = new double[IMAGES][SIDE * SIDE];
        double[] classes = new double[IMAGES];
        for (int i = 0; i < IMAGES; i++) {
            Draw draw = RANDOMNESS.draw(Purpose.DATA, i + 1, 0);
            for (int p = 0; p < SIDE * SIDE; p++) {
                double middle = (SIDE - 1) / 2.0;
                boolean corner = Math.hypot(p / SIDE - middle, p % SIDE - middle) > middle;
                pixels[i][p] = corner ? 0 : Math.max(0, 2 * draw.uniform(p) - 1);
            }
            classes[i] = i % CLASSES;
        }
        return new Samples(new DenseRows(pixels), classes);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
