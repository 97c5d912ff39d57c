package laconic.method;

import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import laconic.math.ParallelPasses;
import laconic.math.Purpose;
import laconic.math.Ranges;
import laconic.math.StateVector;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * Runs a method on a large model one range of coordinates at a time, to save memory. Each range has an instance of the method, with streams
 * and compressors of its own. The ranges share their rounds, their messages and one gradient. Only state has the model's length: scratch
 * arrays have a range's.
 *
 * <p>The method must treat all coordinates alike, and take one gradient a round at a point that stays as it is until the next round. If it
 * {@link #hasIndependentRanges}, several ranges run at once.
 */
public final class RangedMethod implements ServerMethod {

    private final List<ServerMethod> ranges;
    private final List<Stream> streams;

    /** @param ranges the method of each range, in the order of the ranges */
    public RangedMethod(List<ServerMethod> ranges) {
        this.ranges = List.copyOf(ranges);
        streams = ofAll(ServerMethod::streams);
    }

    private List<Stream> ofAll(Function<ServerMethod, List<Stream>> which) {
        return IntStream.range(0, ranges.size())
                .boxed()
                .flatMap(r -> which.apply(ranges.get(r)).stream().map(stream -> stream.inRange(r)))
                .toList();
    }

    /** The method of the first range. No range is longer than the first. */
    public ServerMethod first() {
        return ranges.get(0);
    }

    @Override
    public List<Stream> streams() {
        return streams;
    }

    @Override
    public List<Stream> modelStreams() {
        return ofAll(ServerMethod::modelStreams);
    }

    @Override
    public boolean runsAsynchronously() {
        return first().runsAsynchronously();
    }

    @Override
    public boolean leavesResidual() {
        return first().leavesResidual();
    }

    @Override
    public boolean hasIndependentRanges() {
        return first().hasIndependentRanges();
    }

    @Override
    public boolean isRepeatable() {
        return first().isRepeatable();
    }

    @Override
    public boolean remembers() {
        return first().remembers();
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        return new RangedWorker(ranges, worker, ends);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        WatchedScratch scratch = new WatchedScratch(ends.scratchOfRanges());
        List<ServerHalf> halves = IntStream.range(0, ranges.size())
                .mapToObj(r -> ranges.get(r).server(new RangeEnds(ends, r, scratch)))
                .toList();
        long lengthAtOnce = hasIndependentRanges() && !scratch.isUsed
                ? modelStreams().stream().mapToLong(Stream::width).sum()
                : 0;
        return new ServerHalf() {
            @Override
            public void publish(long round, int[] participants) {
                halves.forEach(half -> half.publish(round, participants));
            }

            @Override
            public void open(long round, int[] participants) {
                halves.forEach(half -> half.open(round, participants));
            }

            @Override
            public void close(long round, Responders responders) {
                ParallelPasses.eachPart(halves.size(), lengthAtOnce, r -> {
                    halves.get(r).close(round, responders);
                    for (Stream stream : ranges.get(r).streams()) {
                        for (int i : stream.way() == Stream.Way.UP ? responders.workers() : new int[0]) {
                            ends.up(stream.inRange(r), i).newest().shrink();
                        }
                    }
                });
            }

            @Override
            public double[] model() {
                return ranges().whole();
            }

            @Override
            public Ranges ranges() {
                return Ranges.joined(halves.stream().map(ServerHalf::ranges).toList());
            }
        };
    }

    /** Notes whether the ranges share an array. */
    private static final class WatchedScratch implements Scratch {

        private final Scratch arrays;
        private boolean isUsed;

        WatchedScratch(Scratch arrays) {
            this.arrays = arrays;
        }

        @Override
        public double[] scratch(String purpose, int length) {
            isUsed = true;
            return arrays.scratch(purpose, length);
        }
    }

    /** The server's ends as the method of one range sees them. */
    private record RangeEnds(ServerEnds all, int range, Scratch shared) implements ServerEnds {

        @Override
        public Writer down(Stream stream, int copy) {
            return all.down(stream.inRange(range), copy);
        }

        @Override
        public Reader up(Stream stream, int worker) {
            return all.up(stream.inRange(range), worker);
        }

        @Override
        public double[] vector(double[] start) {
            return all.vector(start);
        }

        @Override
        public double[] zeros(int length) {
            return all.zeros(length);
        }

        @Override
        public StateVector packedZeros(int length) {
            return all.packedZeros(length);
        }

        @Override
        public double[] model(double[] start, Stream shownBy) {
            return all.model(start, shownBy.inRange(range));
        }

        @Override
        public boolean toss(Purpose coin, long round, double probability) {
            return all.toss(coin, round, probability);
        }

        @Override
        public double[] scratch(String purpose, int length) {
            return shared.scratch(purpose, length);
        }
    }
}
