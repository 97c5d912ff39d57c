package laconic.compress;

/**
 * Computes a compressor's constants in the three theoretical classes of biased compressors. See Beznosikov et al. 2002.12410, definitions
 * 1–3: B1(α, β): α‖x‖² ≤ E‖C(x)‖² ≤ β⟨E C(x), x⟩; B2(γ, β): max{γ‖x‖², E‖C(x)‖²/β} ≤ ⟨E C(x), x⟩; B3(δ): E‖λC(x) − x‖² ≤ (1 − 1/δ)‖x‖²,
 * with λ = 1 for a contractive C, λ = 1/(1 + ω) for an unbiased one.
 *
 * @param alpha1 α of B1, above 0
 * @param beta1 β of B1, above 0
 * @param gamma2 γ of B2, above 0
 * @param beta2 β of B2, above 0
 * @param delta3 δ of B3, at least 1
 * @deprecated no method uses it: theorems take {@link Compressor.Unbiased#omega} or {@link Compressor.Contractive#alpha}
 */
@Deprecated
public record Bias(double alpha1, double beta1, double gamma2, double beta2, double delta3) {

    static Bias of(Compressor c, int dimension) {
        if (!(c instanceof Compressor.Contractive contractive)) {
            double zeta = ((Compressor.Unbiased) c).omega(dimension) + 1;
            return new Bias(1, zeta, 1, zeta, zeta);
        }
        if (c instanceof ContractiveComposition both && both.inner() instanceof Compressor.Unbiased inner) {
            double picked = ((Compressor.Contractive) both.outer()).alpha(dimension);
            double zeta = inner.omega(both.outer().kept(dimension)) + 1;
            return new Bias(picked, zeta, picked, zeta, zeta / picked);
        }
        double alpha = contractive.alpha(dimension);
        double delta = 1 / alpha;
        if (c instanceof Sparsifier || c instanceof Identity) {
            return new Bias(alpha, 1, alpha, 1, delta);
        }
        if (c instanceof GridRounding) {
            double gamma = 1 - Math.sqrt(1 - alpha); // α = γ (2 − γ)
            return new Bias(gamma * gamma, 2 - gamma, gamma, 2 - gamma, delta);
        }
        // What B3(δ) implies (theorem 2 there).
        return new Bias(1 / (4 * delta * delta), 2, 1 / (2 * delta), 2, delta);
    }
}
