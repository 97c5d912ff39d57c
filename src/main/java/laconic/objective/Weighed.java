package laconic.objective;

import laconic.math.Vectors;

/** Multiplies a worker's loss function by a positive weight, for weighted sums. It has only the operations that sums need. */
class Weighed implements Objective {

    final double weight;
    private final Objective f;

    private Weighed(double weight, Objective f) {
        this.weight = weight;
        this.f = f;
    }

    static Objective of(double weight, Objective f) {
        return f instanceof TwiceDifferentiable curved ? new Curved(weight, curved) : new Weighed(weight, f);
    }

    @Override
    public int dimension() {
        return f.dimension();
    }

    @Override
    public double value(double[] x) {
        return weight * f.value(x);
    }

    @Override
    public void gradient(double[] x, double[] into) {
        f.gradient(x, into);
        Vectors.scale(weight, into);
    }

    @Override
    public double valueAndGradient(double[] x, double[] into) {
        double value = f.valueAndGradient(x, into);
        Vectors.scale(weight, into);
        return weight * value;
    }

    @Override
    public double smoothness() {
        return weight * f.smoothness();
    }

    @Override
    public double strongConvexity() {
        return weight * f.strongConvexity();
    }

    @Override
    public boolean convex() {
        return f.convex();
    }

    private static final class Curved extends Weighed implements TwiceDifferentiable {

        private final TwiceDifferentiable f;

        Curved(double weight, TwiceDifferentiable f) {
            super(weight, f);
            this.f = f;
        }

        @Override
        public Curvature hessian(double[] x) {
            return Curvature.scaled(weight, f.hessian(x));
        }

        @Override
        public Curvature hessianCeiling() {
            return Curvature.scaled(weight, f.hessianCeiling());
        }

        @Override
        public Curvature hessianFloor() {
            return Curvature.scaled(weight, f.hessianFloor());
        }

        @Override
        public boolean constantHessian() {
            return f.constantHessian();
        }
    }
}
