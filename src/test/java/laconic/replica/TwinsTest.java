package laconic.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.Fragments;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.math.ModelSpan;
import laconic.math.SeededRandomness;
import org.junit.jupiter.api.Test;

/** Compares a server and a worker that share their arrays with a worker on another machine, which shares nothing. */
class TwinsTest {

    private static final int LENGTH = 700;
    private static final int RANGES = 6;
    private static final Fragments FRAGMENTS = new Fragments(new long[] {0, RANGES * LENGTH}, round -> 14);

    private final SpareArrays spares = new SpareArrays(1);

    private final class Range {
        final Outlet server;
        final Replica worker;
        final Replica remote;

        /** What the worker has not got yet, and what it must have then. */
        final Queue<Increment> held = new ArrayDeque<>();

        final Queue<double[]> states = new ArrayDeque<>();
        double[] expected = new double[LENGTH];

        Range(int index) {
            ModelSpan span = new ModelSpan(index * LENGTH, (index + 1) * LENGTH);
            Compressor signs = FRAGMENTS.compressor(span, round -> new BlockSigns(1));
            Stream stream = Stream.broadcast("x", new double[LENGTH], Fold.add(-1), signs)
                    .inFloat32(true)
                    .inRange(index);
            server = new Outlet(stream, 0, 2, new SeededRandomness(1, 2), Wire.FLOAT32, 1);
            worker = new Replica(stream, stream.address(0, 2), new SeededRandomness(1, 2));
            remote = new Replica(stream, stream.address(0, 2), new SeededRandomness(1, 2));
            Twins.join(server, worker, spares);
        }

        void answer(long round, SplittableRandom random) throws DecodeException {
            double[] change = random.doubles(LENGTH, -1, 1).toArray();
            Increment increment =
                    new Increment(round, server.write(round, change).bytes());
            remote.fold(increment, remote.decode(increment));
            held.add(increment);
            states.add(remote.now());
        }

        void deliver() throws DecodeException {
            Increment increment = held.remove();
            worker.fold(increment, worker.decode(increment));
            expected = states.remove();
        }

        void sendWhole() throws DecodeException {
            worker.restore(server.snapshot());
            expected = remote.now();
            held.clear();
            states.clear();
        }

        void check() {
            assertThat(server.now()).isEqualTo(remote.now());
            assertThat(server.digest()).isEqualTo(remote.digest());
            assertThat(worker.now()).isEqualTo(expected);
            assertThat(worker.digest() == remote.digest() || !held.isEmpty()).isTrue();
        }
    }

    private List<Range> ranges() {
        List<Range> ranges = new ArrayList<>();
        for (int index = 0; index < RANGES; index++) {
            ranges.add(new Range(index));
        }
        return ranges;
    }

    @Test
    void roundsNeedOneModelAndAFewArrays() throws DecodeException {
        List<Range> ranges = ranges();
        Set<float[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
        SplittableRandom random = new SplittableRandom(1);
        for (long round = 0; round < 140; round++) {
            for (Range each : ranges) {
                each.answer(round, random);
                each.check();
            }
            for (Range each : ranges) {
                each.deliver();
                each.check();
                assertThat(each.worker.state().shares(each.server.state())).isTrue();
                if (!each.worker.state().isEmpty()) {
                    arrays.add(each.worker.state().floatsToRead());
                }
            }
        }
        assertThat(arrays).hasSizeBetween(RANGES, RANGES + 3);
    }

    @Test
    void aWorkerThatLagsKeepsItsOwnStateAndSharesAgainLater() throws DecodeException {
        for (int seed = 0; seed < 30; seed++) {
            List<Range> ranges = ranges();
            SplittableRandom random = new SplittableRandom(seed);
            for (long round = 0; round < 60; round++) {
                for (Range each : ranges) {
                    each.answer(round, random);
                    each.check();
                    if (round < 50 && random.nextInt(25) == 0) {
                        each.sendWhole();
                    }
                    while (!each.held.isEmpty() && (round >= 50 || random.nextInt(5) < 3)) {
                        each.deliver();
                        each.check();
                    }
                }
            }
            assertThat(ranges)
                    .as("seed %d", seed)
                    .allMatch(each -> each.worker.state().shares(each.server.state()));
        }
    }
}
