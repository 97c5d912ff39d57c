package laconic.command.rehearsal;

import laconic.experiment.LinkRate;

/** The cost of exchanging float32 gradients after every step, in the best case: a ring, full links, and transfers that overlap the steps. */
record RingAllReduce(int machines, long parameters, LinkRate link) {

    static RingAllReduce beside(RunFigures run, LinkRate link) {
        return new RingAllReduce(run.machines(), run.parameters(), link);
    }

    /** What all machines together send in one step. */
    double bytesPerStep() {
        return 2.0 * (machines - 1) * Float.BYTES * parameters;
    }

    double secondsPerStep(double computingSeconds) {
        return Math.max(computingSeconds, Byte.SIZE * bytesPerStep() / machines / link.bitsPerSecond());
    }

    String formula() {
        return "2 × " + (machines - 1) + " × " + parameters + " parameters × 4 B";
    }
}
