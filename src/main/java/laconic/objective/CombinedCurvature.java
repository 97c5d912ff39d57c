package laconic.objective;

import java.util.List;

/** A linear combination of matrices of equal dimension, added in their order. */
record CombinedCurvature(List<Curvature> parts, List<Double> factors) implements Curvature {

    @Override
    public int dimension() {
        return parts.get(0).dimension();
    }

    @Override
    public void addTimes(double scale, double[] v, double[] into) {
        for (int k = 0; k < parts.size(); k++) {
            parts.get(k).addTimes(scale * factors.get(k), v, into);
        }
    }

    @Override
    public void addTo(double scale, double[][] into) {
        for (int k = 0; k < parts.size(); k++) {
            parts.get(k).addTo(scale * factors.get(k), into);
        }
    }
}
