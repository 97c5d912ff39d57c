package laconic.objective;

import java.util.List;

/** A placeholder for a loss function that only its own node can compute; it knows the model's layers and nothing else. */
public record RemoteObjective(List<Layer> layers) implements Objective {

    @Override
    public int dimension() {
        Layer last = layers.getLast();
        return last.offset() + last.size();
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
