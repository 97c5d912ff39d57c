package laconic.method;

import java.util.List;
import java.util.function.Supplier;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.Ranges;
import laconic.math.StateVector;
import laconic.replica.Local;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * The interface of training methods with a server and n workers. A method has the vectors that its nodes share, as {@link Stream}s, and the
 * server's and the worker's half of the paper's algorithm.
 *
 * <p>The halves have mathematics only. The nodes handle lost and repeated messages, crashes and partial participation: a worker's step
 * counts when the server acknowledges it, and the messages of an open round never change.
 */
public non-sealed interface ServerMethod extends Method {

    /** The shared vectors, in the order in which they travel; the same objects at every call. */
    List<Stream> streams();

    /**
     * A method whose rounds need not wait for all workers: the memory, residual or model of one worker does not depend on the uplinks of
     * the others in that round.
     */
    interface Asynchronous extends ServerMethod {}

    /** A method in which one worker's uplink may count more than once in a round: workers may be drawn with replacement. */
    interface Repeating extends ServerMethod {}

    /**
     * A method that can run on a part of the coordinates, in slices or in ranges. It treats all coordinates alike, uses no norm or inner
     * product of the whole vector, and takes one gradient a round.
     */
    interface Coordinatewise extends ServerMethod {}

    /** The first round: 0, or -1 if the uplink streams start with a round of uncompressed vectors. */
    default int firstRound() {
        return streams().stream()
                        .anyMatch(each ->
                                each.way() == Stream.Way.UP && each.fold().startsWhole())
                ? -1
                : 0;
    }

    /** Whether it is {@link Asynchronous}. */
    default boolean runsAsynchronously() {
        return this instanceof Asynchronous;
    }

    /** Whether some rounds need every worker's uplink, so that no worker may leave. */
    default boolean needsEveryone() {
        return false;
    }

    /** Whether the server's memory of a worker's gradient replaces a missing uplink; otherwise nothing does. */
    default boolean remembers() {
        return streams().stream().anyMatch(each -> each.way() == Stream.Way.UP && each.mode() == Stream.Mode.COMMIT);
    }

    /**
     * Whether what a worker has not sent stays in the model of its training loop. The loop then receives the content of each uplink. Such a
     * method has one uplink stream for each of its {@link #modelStreams}.
     */
    default boolean leavesResidual() {
        return false;
    }

    /**
     * Whether the ranges of a large model may run at once, each on a thread. Then a worker's step uses neither {@link Scratch} nor a
     * {@link Local}, and no range changes what another reads. A server's ranges still take turns if they ask for scratch when they are made.
     */
    default boolean hasIndependentRanges() {
        return false;
    }

    /** False if the model's last bits depend on the processors, so that no other run has the same model. */
    default boolean isRepeatable() {
        return true;
    }

    /** The local steps that a worker takes in a round, on average, where the method takes any itself; otherwise 1. */
    default double localSteps() {
        return 1;
    }

    /**
     * The streams whose replicas are the model, one after the other, once the server has {@linkplain ServerHalf#publish published} it.
     * Workers can then evaluate the model without getting it. Empty where they hold another point, as in MCM.
     */
    default List<Stream> modelStreams() {
        return List.of();
    }

    /** Creates the server's half. The method must request all ends and vectors in this call, always in the same order. */
    ServerHalf server(ServerEnds ends);

    /**
     * Creates one worker's half. As in {@link #server}, the order of requests for ends and vectors must not change.
     *
     * @param worker its number, from 0 to n − 1
     */
    WorkerHalf worker(int worker, WorkerEnds ends);

    /** The server's half of the algorithm. */
    interface ServerHalf {

        /** The server's work when a round opens. */
        interface Opening {

            /** As {@link ServerHalf#open}. */
            void open(long round, int[] participants);
        }

        /** The server's work when a round closes. */
        interface Closing {

            /** As {@link ServerHalf#close}. */
            void close(long round, Responders responders);
        }

        /**
         * A half that asks the workers that the experiment samples.
         *
         * @param model gives the model for {@link #model}
         */
        static ServerHalf of(Supplier<double[]> model, Opening opening, Closing closing) {
            return of(model, (round, participants) -> {}, opening, closing);
        }

        private static ServerHalf of(Supplier<double[]> model, Opening publishing, Opening opening, Closing closing) {
            return new ServerHalf() {
                @Override
                public void publish(long round, int[] participants) {
                    publishing.open(round, participants);
                }

                @Override
                public void open(long round, int[] participants) {
                    opening.open(round, participants);
                }

                @Override
                public void close(long round, Responders responders) {
                    closing.close(round, responders);
                }

                @Override
                public double[] model() {
                    return model.get();
                }
            };
        }

        /** A half whose rounds open by sending this model. */
        static ServerHalf sending(Model model, Closing closing) {
            return of(model::x, model::open, model::open, closing);
        }

        /** A half whose model is the state of a broadcast. */
        static ServerHalf showing(Writer x, Closing closing) {
            return new ServerHalf() {
                @Override
                public void close(long round, Responders responders) {
                    closing.close(round, responders);
                }

                @Override
                public double[] model() {
                    return x.now();
                }

                @Override
                public Ranges ranges() {
                    return Ranges.of(List.of(x.state()));
                }
            };
        }

        /** A half with nothing to do before the workers are asked. */
        static ServerHalf of(Supplier<double[]> model, Closing closing) {
            return of(model, (round, participants) -> {}, closing);
        }

        /**
         * The workers asked in this round, ascending, possibly with repeats (PP-MARINA samples with replacement).
         *
         * @param sampled what the experiment's participation rule drew
         */
        default int[] participants(long round, int[] sampled) {
            return sampled;
        }

        /**
         * The server's work before the workers are asked; called once a round, however often its requests are retried.
         *
         * @param participants those that will be asked
         */
        default void open(long round, int[] participants) {}

        /** Writes the round's increments to the {@link #modelStreams} early. {@link #open} then does not write them again. */
        default void publish(long round, int[] participants) {}

        /** Whether this round may close only with every participant's uplink (PP-MARINA's full rounds). */
        default boolean needsEveryone(long round) {
            return false;
        }

        /** Applies the uplinks that count. Their increments are available through {@link ServerEnds#up}. */
        void close(long round, Responders responders);

        /** The model at which loss, gap and digest are taken, shape (d). */
        double[] model();

        /** The model in ranges, without copying it into one array. */
        default Ranges ranges() {
            return Ranges.of(model());
        }
    }

    /** One worker's half of the algorithm. */
    interface WorkerHalf {

        /** Takes a round's step. The downlink readers are up to date. The step writes each uplink stream once. */
        void step(long round, Oracle oracle);
    }

    /** Gives a half the arrays that it needs only while it computes. */
    interface Scratch {
        /** A temporary array. All ranges of a model share one for each purpose, so it may hold another range's values. */
        default double[] scratch(String purpose, int length) {
            return new double[length];
        }

        /** The temporary arrays of this node's ranges. The slices of a worker share them, so they stay in the processor's cache. */
        default Scratch scratchOfRanges() {
            return new SharedScratch();
        }
    }

    /** The server's context: gives a method the server's stream endpoints (writers and readers), private vectors and coins. */
    interface ServerEnds extends Scratch {

        /** The writer of a broadcast. */
        default Writer down(Stream stream) {
            return down(stream, 0);
        }

        /** The writer of one copy of a downlink stream. */
        Writer down(Stream stream, int copy);

        /** The server's copy of worker's uplink stream. */
        Reader up(Stream stream, int worker);

        /** A vector that only the server holds, part of its checkpoint; starts as a copy of {@code start}. */
        double[] vector(double[] start);

        /** A {@link #vector} that starts at zero. */
        default double[] zeros(int length) {
            return vector(new double[length]);
        }

        /** Like {@link #zeros}, but in float32. The vector may lie on a disk, so the method must {@link StateVector#edit} it. */
        default StateVector packedZeros(int length) {
            throw new UnsupportedOperationException("this server has no vectors in float32");
        }

        /**
         * A {@link #vector} that is the model. A server that replaces a lost one fills it from a worker's replica.
         *
         * @param shownBy the stream of that replica
         */
        default double[] model(double[] start, Stream shownBy) {
            return vector(start);
        }

        /** Tosses a coin for this round; the downlink carries the result to the workers. */
        boolean toss(Purpose coin, long round, double probability);
    }

    /** A worker's context: gives a method the worker's stream endpoints (readers, writers), private vectors and random numbers. */
    interface WorkerEnds extends Scratch {

        /** The reader of a downlink stream: of the broadcast, or of this worker's own copy. */
        Reader down(Stream stream);

        /** The writer of this worker's uplink. */
        Writer up(Stream stream);

        /** A vector that only this worker holds; see {@link Local}. */
        Local local(double[] start);

        /** The random choices that the server and all workers share in a round. */
        Draw common(Purpose purpose, long round);

        /** The result of the server's coin toss in this round. */
        boolean coin(Purpose coin);
    }
}
