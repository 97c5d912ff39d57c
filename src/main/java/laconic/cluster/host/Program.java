package laconic.cluster.host;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import laconic.metrics.RunOutline;
import laconic.node.Durable;
import laconic.node.NodeFactory;
import laconic.node.Report;

/**
 * What the text of an experiment becomes on a machine.
 *
 * @param n workers or peers; node n is the hub
 * @param gossip whether nodes 0 … n-1 send to one another, as peers and slices do, and not only to the hub
 * @param contract hashes of what all machines must agree on, by name (experiment, data, version, …)
 * @param processes what makes the nodes
 * @param outline what observers are told of it
 * @param injectedFaults the faults that the experiment asks for
 * @param durability how its hub keeps its state; {@link Durable.Mode#NONE} where there is no disk
 * @param survives whether the run goes on when nodes are lost and others come in their place
 */
public record Program(
        int n,
        boolean gossip,
        SortedMap<String, String> contract,
        NodeFactory processes,
        RunOutline outline,
        InjectedFaults injectedFaults,
        Durable.Mode durability,
        boolean survives) {

    /** Makes the program of a resolved experiment text; called once per machine and run, on a thread that may block. */
    @FunctionalInterface
    public interface Assembler {

        /** @throws Exception if this machine cannot run it; the message, one sentence, is told to the user */
        Program assemble(String experiment) throws Exception;

        /** The same for a member that is to host these nodes. */
        default Program assemble(String experiment, List<Integer> nodes) throws Exception {
            return assemble(experiment);
        }

        /** The same for workers that keep their state in a folder; that is null if it cannot be made. */
        default Program assemble(String experiment, List<Integer> nodes, Supplier<Path> folder) throws Exception {
            return assemble(experiment, nodes);
        }

        /** For a server: the member that is to host worker 0 unless a client names one, as host:port; empty for any. */
        default String firstMember() {
            return "";
        }

        /**
         * The text with what only this machine can say of the experiment's model; it may take a minute.
         *
         * @throws Exception likewise
         */
        default String resolve(String experiment) throws Exception {
            throw new UnsupportedOperationException("this machine knows no models");
        }

        /**
         * Writes the run directory of a run that has ended.
         *
         * @param reports everything that it reported
         * @throws Exception likewise
         */
        default void write(String experiment, List<Report> reports, Path directory) throws Exception {
            throw new UnsupportedOperationException("this machine writes no run directories");
        }
    }

    /** A name in the contract. Releases up to 467f363 lack it, and so do their stored runs. */
    public static final String EXTENSIONS = "the extensions' code";

    /** The first thing in which this contract differs from the server's, in words; null where they agree. */
    public String difference(Map<String, String> servers) {
        TreeSet<String> names = new TreeSet<>(servers.keySet());
        contract.keySet().stream().filter(name -> !name.equals(EXTENSIONS)).forEach(names::add);
        for (String name : names) {
            String there = servers.getOrDefault(name, "missing");
            String here = contract.getOrDefault(name, "missing");
            if (!there.equals(here)) {
                return name + " differs: " + here + " here, " + there + " at the server";
            }
        }
        return null;
    }
}
