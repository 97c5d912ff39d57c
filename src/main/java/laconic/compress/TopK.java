package laconic.compress;

import laconic.math.Draw;
import laconic.math.Formula;
import laconic.math.Selection;

/**
 * Top-k sparsification: sends the k entries of largest magnitude, unscaled; ties go to the lower index. Source: Beznosikov et al.
 * 2002.12410, section 2.2. Contractive with α = k/d, which constant vectors attain; in B1(k/d, 1), B2(k/d, 1), B3(d/k).
 *
 * @param size k
 */
public record TopK(Size size) implements Sparsifier, Compressor.Contractive {

    @Override
    public double alpha(int dimension) {
        return (double) size.of(dimension) / dimension;
    }

    @Override
    public int kept(int dimension) {
        return size.of(dimension);
    }

    @Override
    public Encoder encoder(int dimension, Wire wire, Compressor inner) {
        int most = kept(dimension);
        Part part = new Part(inner, most, wire);
        Selection selection = new Selection();
        int[] position = new int[most];
        return new NodeEncoder(dimension, wire, part.depth()) {
            @Override
            boolean write(double[] x, int offset, int m, Draw draw, Output out) {
                int k = selection.largest(x, offset, m, size.of(m), position);
                return IndexedCode.write(x, offset, m, position, k, part, draw, out);
            }

            @Override
            boolean write(Formula formula, double[] x, Draw draw, Output out) {
                int k = selection.largest(formula, x, most, position);
                return IndexedCode.write(x, 0, x.length, position, k, part, draw, out);
            }
        };
    }
}
