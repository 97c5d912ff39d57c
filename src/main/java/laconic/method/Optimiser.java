package laconic.method;

/** An optimiser as in PyTorch: x ← x − γ_t v, where v depends on this gradient and earlier ones. */
public sealed interface Optimiser {

    /** Step sizes γ_t. */
    StepSize gamma();

    /** The number of state vectors that it stores between steps; they start at zero. */
    int memories();

    /** Writes v for the gradient g of step t ≥ 0, and updates the memories. Only {@code g} and {@code into} may be the same array. */
    void direction(long t, double[][] memories, double[] g, double[] into);

    /** Steps without momentum. */
    static Sgd plain(StepSize gamma) {
        return new Sgd(gamma, 0, false);
    }

    /** Steps of one size without momentum. */
    static Sgd plain(double gamma) {
        return plain(StepSize.constant(gamma));
    }

    /**
     * {@code torch.optim.SGD}: m ← μm + g; v = m, or g + μm in Nesterov's form.
     *
     * @param momentum μ in [0, 1)
     * @param nesterov whether v is g + μm instead of m
     */
    record Sgd(StepSize gamma, double momentum, boolean nesterov) implements Optimiser {

        @Override
        public int memories() {
            return momentum > 0 ? 1 : 0;
        }

        @Override
        public void direction(long t, double[][] memories, double[] g, double[] into) {
            double[] m = memories[0];
            for (int j = 0; j < m.length; j++) {
                m[j] = momentum * m[j] + g[j];
                into[j] = nesterov ? g[j] + momentum * m[j] : m[j];
            }
        }
    }

    /**
     * {@code torch.optim.Adam}: m ← β₁m + (1 − β₁)g; s ← β₂s + (1 − β₂)g²; v = m̂ / (√ŝ + ε), where m̂ and ŝ are free of the bias
     * towards the start.
     *
     * @param beta1 in [0, 1)
     * @param beta2 in (0, 1)
     */
    record Adam(StepSize gamma, double beta1, double beta2) implements Optimiser {

        private static final double EPSILON = 1e-8;

        @Override
        public int memories() {
            return 2;
        }

        @Override
        public void direction(long t, double[][] memories, double[] g, double[] into) {
            double[] m = memories[0];
            double[] s = memories[1];
            double ofM = 1 - StrictMath.pow(beta1, t + 1);
            double ofS = 1 - StrictMath.pow(beta2, t + 1);
            for (int j = 0; j < m.length; j++) {
                m[j] = beta1 * m[j] + (1 - beta1) * g[j];
                s[j] = beta2 * s[j] + (1 - beta2) * g[j] * g[j];
                into[j] = m[j] / ofM / (Math.sqrt(s[j] / ofS) + EPSILON);
            }
        }
    }
}
