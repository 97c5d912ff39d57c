package laconic.method;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import laconic.compress.Compressor;
import laconic.compress.Identity;
import laconic.compress.Payload;
import laconic.compress.Size;
import laconic.compress.TopK;
import laconic.compress.Wire;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import laconic.math.Vectors;
import laconic.replica.Fold;
import laconic.replica.Increment;
import laconic.replica.Reader;
import laconic.replica.Replica;
import laconic.replica.Stream;
import laconic.replica.Writer;
import org.junit.jupiter.api.Test;

/** Tests that values cached from one round to the next equal their recomputation bit for bit. */
class MemoriesTest {

    /** So long that few entries are worth knowing. */
    private static final int D = 300_007;

    private static final int WORKERS = 3;
    private static final SeededRandomness RANDOMNESS = new SeededRandomness(5, WORKERS);

    private final SplittableRandom random = new SplittableRandom(9);

    private void write(Replica into, long round, Compressor compressor) {
        double[] delta = random.doubles(D, -1, 1).toArray();
        Draw draw = RANDOMNESS.draw(Purpose.UP, 0, round);
        Payload payload = compressor.encoder(D, Wire.FLOAT32).encode(delta, draw);
        into.fold(new Increment(round, payload.bytes()), payload);
    }

    /** Mostly few entries, now and then all; mostly everybody answers, and nobody in one round. */
    private Compressor compressor(long round) {
        return round % 7 == 3 ? new Identity() : new TopK(Size.count(500));
    }

    @Test
    void meansAreThoseOfAllEntries() {
        Stream h = Memory.stream("h", WORKERS, D, 0.3, new Identity(), false);
        Replica[] memories = IntStream.range(0, WORKERS)
                .mapToObj(i -> new Replica(h, i, RANDOMNESS))
                .toArray(Replica[]::new);
        ServerMethod.ServerEnds ends = new Ends(memories);
        double[] mean = new double[D];
        double[] estimate = new double[D];
        Memories means = new Memories(ends, h, mean);
        Memories estimates = new Memories(ends, h, estimate);
        for (long round = 0; round < 24; round++) {
            int[] workers = round == 11
                    ? new int[0]
                    : IntStream.range(0, WORKERS)
                            .filter(i -> random.nextInt(4) > 0)
                            .toArray();
            for (int i : workers) {
                write(memories[i], round, compressor(round));
            }
            int[] members = round == 15 ? new int[] {0, 2} : new int[] {0, 1, 2};
            workers = Arrays.stream(workers)
                    .filter(i -> Arrays.binarySearch(members, i) >= 0)
                    .toArray();
            double[] weights = Arrays.stream(workers).mapToDouble(i -> 1.25).toArray();
            Responders responders = new Responders(workers, weights, weights, members);
            double[] anew = new double[D];

            new Memories(ends, h, anew).mean(responders);
            means.mean(responders);
            assertThat(Arrays.equals(mean, anew)).as("mean of round " + round).isTrue();

            new Memories(ends, h, anew).estimate(responders);
            estimates.estimate(responders);
            assertThat(Arrays.equals(estimate, anew))
                    .as("estimate of round " + round)
                    .isTrue();
        }
    }

    /** Also where a worker was not asked for some rounds, and asked twice in one. */
    @Test
    void thePerturbedModelIsTheMemoryBeforeAndItsIncrement() {
        Stream h = Stream.broadcast("H", new double[D], Fold.add(0.4), new Identity())
                .lookingBack();
        Replica memory = new Replica(h, WORKERS, RANDOMNESS);
        double[] start = {4};
        assertThat(new DownMemory(memory, start).perturbed()).isSameAs(start);

        DownMemory down = new DownMemory(memory, new double[D]);
        for (long round = 0; round < 16; round++) {
            write(memory, round, compressor(round));
            if (round % 5 == 4) {
                continue;
            }
            double[] expected = new double[D];
            memory.before(held -> Vectors.copy(held, expected));
            memory.newest().addTo(expected, 1);
            assertThat(Arrays.equals(down.perturbed(), expected))
                    .as("round " + round)
                    .isTrue();
            assertThat(Arrays.equals(down.perturbed(), expected)).isTrue();
        }
    }

    private record Ends(Replica[] memories) implements ServerMethod.ServerEnds {

        @Override
        public Reader up(Stream stream, int worker) {
            return memories[worker];
        }

        @Override
        public Writer down(Stream stream, int copy) {
            throw new UnsupportedOperationException();
        }

        @Override
        public double[] vector(double[] start) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean toss(Purpose coin, long round, double probability) {
            throw new UnsupportedOperationException();
        }
    }
}
