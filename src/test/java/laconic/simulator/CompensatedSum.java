package laconic.simulator;

/** A sum with compensation for rounding errors (Neumaier 1974), used as an accurate reference value. */
final class CompensatedSum {

    private double sum;
    private double lost;

    void add(double what) {
        double next = sum + what;
        lost += Math.abs(sum) >= Math.abs(what) ? (sum - next) + what : (what - next) + sum;
        sum = next;
    }

    double value() {
        return sum + lost;
    }
}
