package laconic.method.split;

/** Says how far the workers' updates u_i of some entries agree. It needs only their <b>energies</b>, the squared norms, and that of their sum. */
final class Agreement {

    /** An update with less than this share of the largest energy is negligible. */
    private static final double NEGLIGIBLE = 0.01;

    private final double[] ofEach;
    private double ofSum;

    Agreement(int updates) {
        ofEach = new double[updates];
    }

    void addToUpdate(int update, double energy) {
        ofEach[update] += energy;
    }

    void addToSum(double energy) {
        ofSum += energy;
    }

    /** The agreement without a part of the sum that has this energy. The updates are taken to share that part by their lengths. */
    Agreement without(double energy) {
        double lengths = lengths();
        double left = energy < lengths * lengths ? 1 - energy / (lengths * lengths) : 0;
        Agreement rest = new Agreement(ofEach.length);
        rest.ofSum = Math.max(0, ofSum - energy);
        for (int update = 0; update < ofEach.length; update++) {
            rest.ofEach[update] = left * ofEach[update];
        }
        return rest;
    }

    /** Σ‖u_i‖ / max ‖u_i‖, which is n for n updates of equal length. */
    double workersByLength() {
        double largest = largest();
        return largest == 0 ? 1 : lengths() / Math.sqrt(largest);
    }

    /** The number of updates that are not negligible. */
    int movers() {
        double least = NEGLIGIBLE * largest();
        int count = 0;
        for (double energy : ofEach) {
            count += energy >= least ? 1 : 0;
        }
        return count;
    }

    /** Σ‖u_i‖² / ‖Σu_i‖², which is 1 for unrelated updates, and larger for opposed ones. */
    double cancellation() {
        return ofSum == 0 ? 1 : energies() / ofSum;
    }

    /** The mean cosine of two updates, weighted by their lengths; 0 without two updates. */
    double cosine() {
        double pairs = lengths() * lengths() - energies();
        return pairs > 1e-12 * energies() ? (ofSum - energies()) / pairs : 0;
    }

    /**
     * The largest factor on the sum that the agreement allows. Parallel updates may go as far as the longest of them, so n equal ones get
     * 1/n. The factor grows as the updates part: n unrelated ones of equal length get 2 − 1/n.
     *
     * @param share of the workers that have sent these updates. The others will send the parallel part again
     */
    double limit(double share) {
        double lengths = lengths();
        if (ofSum == 0 || lengths == 0) {
            return 1;
        }
        return share * Math.sqrt(largest()) / lengths + difference();
    }

    /** 0 for parallel updates or a single one, and 2 − 2/n for n unrelated ones of equal length. */
    double difference() {
        double lengths = lengths();
        double energies = energies();
        return ofSum == 0 || lengths == 0 ? 0 : 2 * Math.max(0, energies / ofSum - energies / (lengths * lengths));
    }

    private double largest() {
        double largest = 0;
        for (double energy : ofEach) {
            largest = Math.max(largest, energy);
        }
        return largest;
    }

    private double lengths() {
        double sum = 0;
        for (double energy : ofEach) {
            sum += Math.sqrt(energy);
        }
        return sum;
    }

    private double energies() {
        double sum = 0;
        for (double energy : ofEach) {
            sum += energy;
        }
        return sum;
    }
}
