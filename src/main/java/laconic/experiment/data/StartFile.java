package laconic.experiment.data;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import laconic.objective.Layer;

/** Reads a run's initial model from an .npz file with one named array for each layer, as in run directories. */
public final class StartFile {

    private static final String NEEDED = "a model as run directories have it, model.npz,";

    private StartFile() {}

    /**
     * Reads a model.
     *
     * @param layers of the model that is needed
     * @throws DataException if the file has another one
     */
    public static double[] read(Path file, List<Layer> layers) {
        Layer last = layers.getLast();
        double[] x = new double[last.offset() + last.size()];
        try (ZipFile zip = new ZipFile(file.toFile())) {
            List<Npy> arrays = Npy.all(zip);
            for (Layer layer : layers) {
                int j = layer.offset();
                for (double[] row : array(file, arrays, layer).numbers()) {
                    System.arraycopy(row, 0, x, j, row.length);
                    j += row.length;
                }
            }
            return x;
        } catch (ZipException e) {
            throw new DataException(file + " is no .npz file; " + NEEDED + " is needed", e);
        } catch (IOException e) {
            throw DataFile.explain(file, NEEDED, "in its archive", e);
        } catch (ArithmeticException | NumberFormatException e) {
            throw new DataException(file + " holds an array of more than 2^31 - 1 rows or columns", e);
        }
    }

    private static Npy array(Path file, List<Npy> arrays, Layer layer) {
        return arrays.stream()
                .filter(array -> array.name().equals(layer.name()))
                .filter(array -> layer.rows() == 1
                        ? array.rows() == layer.cols() && array.columns() == 1
                        : array.rows() == layer.rows() && array.columns() == layer.cols())
                .findFirst()
                .orElseThrow(() -> new DataException(file + " holds "
                        + (arrays.isEmpty()
                                ? "no arrays"
                                : arrays.stream().map(Npy::toString).collect(Collectors.joining(", ")))
                        + "; the model has " + text(layer)));
    }

    private static String text(Layer layer) {
        return layer.name() + " (" + (layer.rows() == 1 ? layer.cols() + " × 1" : layer.rows() + " × " + layer.cols())
                + ")";
    }
}
