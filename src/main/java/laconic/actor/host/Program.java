package laconic.actor.host;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.actor.rules.Seating;
import laconic.network.routing.MemberNames;
import laconic.node.Durable;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Report;
import laconic.process.PageKey;
import laconic.report.metrics.RunOutline;
import laconic.store.RunHead;
import laconic.store.RunLog;
import laconic.store.WorkerFolders;

/**
 * An experiment assembled for execution on one machine: the factory of its nodes, and the facts that a cluster needs to deploy them.
 *
 * @param n workers or peers; node n is the hub
 * @param peerToPeer whether nodes 0 … n-1 send to one another, as peers and slices do, and not only to the hub
 * @param contract hashes of what all machines must agree on, by name (experiment, data, version, …)
 * @param factory creates the nodes
 * @param outline the run's description for metrics and pages
 * @param durability how the hub stores its state; {@link Durable.Mode#NONE} without a disk
 * @param survives whether the run continues when nodes are lost and replaced
 */
public record Program(
        int n,
        boolean peerToPeer,
        SortedMap<String, String> contract,
        NodeFactory factory,
        RunOutline outline,
        InjectedFaults injectedFaults,
        Durable.Mode durability,
        boolean survives) {

    /** Builds the program from a resolved experiment text. Called once per machine and run, on a thread that may block. */
    @FunctionalInterface
    public interface Assembler {

        /** @throws Exception if this machine cannot run the experiment; the user sees the one-sentence message */
        Program assemble(String experiment) throws Exception;

        /** Builds the program for a member that hosts these nodes, with their state in the session's folder. */
        default Program assemble(String experiment, List<Integer> nodes, WorkerFolders folders, long session)
                throws Exception {
            return assemble(experiment);
        }

        /** For a server: the members that are to host the first workers unless a client names one, in order, as host:port. */
        default List<String> firstMembers() {
            return List.of();
        }

        /** For a server: its run has this hub, which is not started yet. */
        default void onHub(Node hub) {}

        /**
         * For a server: its hub has stored a state, and acts on it when this returns.
         *
         * @throws java.io.UncheckedIOException if the hub must not act
         */
        default void onStored(RunHead head, RunLog.Recovered state) {}

        /** For a server: only these slots have a member now. */
        default void onReachable(BitSet slots) {}

        /** For a member with workers: whether a server was lost while it ended their scripts. They must then start from their last checkpoint. */
        default boolean hasEndedScripts() {
            return false;
        }

        /** For a server: grows while a machine that is no member yet receives its files, or installs its packages. */
        default long announcements() {
            return 0;
        }

        /** For a server that continues a run: the number of members that it waits for, if it has given up all others. */
        default OptionalInt remainingMembers() {
            return OptionalInt.empty();
        }

        /** For a server: which slots suit which members. */
        default Seating seating() {
            return Seating.ANY;
        }

        /** For a member with workers: whether it outlives its runs, and so must remove their old checkpoints. */
        default boolean isPermanent() {
            return true;
        }

        /** For the server of a cluster for one run: the largest number of members; else 0. */
        default int membersMax() {
            return 0;
        }

        /** For a server that gives up a run: the newest model of a training loop; null for none. May take a minute. */
        default Report.ModelFile newestModel() {
            return null;
        }

        /** For a server: a report of its run, corrected by what only this process knows. */
        default Report corrected(Report report) {
            return report;
        }

        /** For a server: a report with the names that the run gives its machines, and with their removals. */
        default Report named(Report report) {
            return report;
        }

        /** For a server: a member, given as host:port, as the user reads it. */
        default String nameOf(String member) {
            return MemberNames.readable(member);
        }

        /** For a server: whether the owner has removed the machine of a member, given as host:port. */
        default boolean isRemoved(String member) {
            return false;
        }

        /** For a server: the client in its own process. By default no client is registered there. */
        default LocalClient localClient() {
            return new LocalClient();
        }

        /** For a machine of a run by token: gives its live page the whole run, as JSON. */
        default Optional<Supplier<String>> jobPage() {
            return Optional.empty();
        }

        /** What the address of this member's live page must have. */
        default PageKey pageKey() {
            return PageKey.NONE;
        }

        /** For a server: what it asks the members that host workers; null for nothing. */
        default Survey survey() {
            return null;
        }

        /** Completes the text with facts about the model that only this machine has. May take a minute. Throws like {@link #assemble}. */
        default String resolve(String experiment) throws Exception {
            throw new UnsupportedOperationException("this machine knows no models");
        }

        /** Writes an ended run's directory from all of its reports. Throws like {@link #assemble}. */
        default void write(String experiment, Replay reports, Path directory) throws Exception {
            throw new UnsupportedOperationException("this machine writes no run directories");
        }
    }

    /** A server's question to each member that joins. The member's {@link Assembler#resolve} answers it. */
    public interface Survey {

        String question();

        /** Must not block. {@code machine} is as the user reads it. */
        void onAnswer(String machine, String answer);
    }

    /** A key of the contract. The stored runs of releases up to 467f363 lack it. */
    public static final String EXTENSIONS = "the extensions' code";

    /** A key that only a training loop's contract has. Its value is not compared, because a later release may continue the run. */
    public static final String RELEASE = "the release";

    /** The cause of an exception with which {@link Assembler#assemble} refuses a server, because the run has gone on under another one. */
    public static final class FormerFirst extends Exception {}

    /** Describes the first difference between this contract and the server's; null if they agree. */
    public String difference(Map<String, String> servers) {
        TreeSet<String> names = new TreeSet<>(servers.keySet());
        contract.keySet().stream().filter(name -> !name.equals(EXTENSIONS)).forEach(names::add);
        names.remove(RELEASE);
        for (String name : names) {
            String there = servers.getOrDefault(name, "missing");
            String here = contract.getOrDefault(name, "missing");
            if (!there.equals(here)) {
                return name + " differs: " + here + " here, " + there + " at the server";
            }
        }
        return null;
    }

    /** Gives a recorder the stored reports of a run, one by one. */
    @FunctionalInterface
    public interface Replay {
        void forEach(Consumer<Report> recorder) throws IOException;
    }
}
