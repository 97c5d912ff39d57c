package laconic.experiment.trial;

import laconic.method.GossipMethod;
import laconic.method.Method;
import laconic.method.ServerMethod;
import laconic.method.topology.Mixing;
import laconic.node.slice.Slices;

/** A trial's method, with the way in which its nodes are connected. */
public sealed interface Algorithm {

    Method method();

    record OneServer(ServerMethod method) implements Algorithm {}

    /** Several servers share the coordinates. {@code method} is that of all coordinates. */
    record Sliced(ServerMethod method, Slices slices) implements Algorithm {}

    record Gossip(GossipMethod method, Mixing mixing) implements Algorithm {}
}
