package laconic.objective;

import java.util.List;
import laconic.math.ModelLayer;

/** A placeholder for a loss function that only its own node can compute; it knows the model's layers and nothing else. */
public record RemoteObjective(List<ModelLayer> modelLayers) implements Objective {

    @Override
    public int dimension() {
        return Math.toIntExact(ModelLayer.size(modelLayers));
    }

    @Override
    public List<Layer> layers() {
        return modelLayers.stream().map(Layer::of).toList();
    }

    @Override
    public double value(double[] x) {
        throw new UnsupportedOperationException("its node has the data and the model");
    }

    @Override
    public void gradient(double[] x, double[] into) {
        throw new UnsupportedOperationException("its node has the data and the model");
    }
}
