package laconic.job.leader;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import laconic.actor.host.InjectedFaults;
import laconic.actor.rules.Roster;
import laconic.experiment.Experiment;
import laconic.experiment.ExperimentKeys;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.setup.JoinTraining;
import laconic.network.routing.ServerEndpoint;

/** What a leader needs to know of the network: the one place in which {@code --server} and a token differ for it. */
public interface ServerNetwork {

    JoinMembers members();

    /** Whether the slices follow the machines that are there. */
    boolean choosesShares();

    /** The experiment before the machines are known. */
    Experiment initial();

    /** Gives the slices to these members. Empty if that changes nothing. */
    Optional<Experiment> withShares(List<String> present);

    /** The host of this machine's workers, if that alone tells their member; else empty. */
    default List<String> ownHost() {
        return List.of();
    }

    default Optional<ServingMachines> seating(Path file) throws IOException {
        return Optional.empty();
    }

    /** Allows the members to run this text. */
    default void announce(String experiment) {}

    /**
     * Gives machines the injected limits that their workers have at the run's start, before their links are measured.
     *
     * @param present the members or their hosts, in the order of their workers
     */
    default void limit(List<String> present) {}

    default CompletableFuture<Void> measureLinks() {
        return CompletableFuture.completedFuture(null);
    }

    /** What the user is told of the completed experiment. */
    Optional<String> remark(Experiment complete, boolean isResumed);

    /** {@code --server}: all machines reach each other, through Akka's own connections. */
    record Open(JoinSetup setup, JoinMembers members) implements ServerNetwork {

        @Override
        public boolean choosesShares() {
            return setup.asked().members().grows() && JoinTraining.leavesSharesOpen(setup.experiment());
        }

        @Override
        public Experiment initial() {
            return setup.experiment();
        }

        @Override
        public Optional<Experiment> withShares(List<String> present) {
            int most = setup.asked().members().max();
            return present.size() == most
                    ? Optional.empty()
                    : Optional.of(setup.asked()
                            .sharing(
                                    SliceShares.ofPresent(
                                            present.size(), most, initial().workers()),
                                    false));
        }

        @Override
        public Optional<String> remark(Experiment complete, boolean isResumed) {
            return setup.asked().options(List.of()).whyNotAutomatic(complete);
        }
    }

    /** A token: only machines with open ports should serve, in proportion to their links. */
    record Linked(JoinSetup setup, JoinMembers members, ServerEndpoint endpoint, boolean trains)
            implements ServerNetwork {

        public Linked {
            if (!trains) {
                endpoint.onlyRelay();
            }
        }

        @Override
        public boolean choosesShares() {
            return JoinTraining.leavesSharesOpen(setup.experiment());
        }

        /** The automatic settings would give a slice to every worker, also behind a router. */
        @Override
        public Experiment initial() {
            return choosesShares()
                    ? setup.asked()
                            .sharing(SliceShares.ofFirst(setup.experiment().workers()), true)
                    : setup.experiment();
        }

        @Override
        public Optional<Experiment> withShares(List<String> present) {
            int workers = setup.experiment().workers();
            List<Double> rates = new ArrayList<>(endpoint.linkRates(present));
            rates.addAll(Collections.nCopies(setup.asked().members().max() - present.size(), 0.0));
            return Optional.of(SliceShares.of(rates, workers))
                    .filter(shares -> !shares.equals(SliceShares.ofFirst(workers)))
                    .map(shares -> setup.asked().sharing(shares, true));
        }

        @Override
        public List<String> ownHost() {
            return endpoint.ofOwnWorkers().filter(host -> trains).stream().toList();
        }

        @Override
        public Optional<ServingMachines> seating(Path file) throws IOException {
            return choosesShares() && trains
                    ? Optional.of(new ServingMachines(file, endpoint::addressOf))
                    : Optional.empty();
        }

        @Override
        public void announce(String experiment) {
            endpoint.announce(experiment);
        }

        @Override
        public void limit(List<String> present) {
            int workers = setup.experiment().workers();
            int[] bounds = Roster.bounds(workers, setup.asked().members().max());
            List<String> hosts = new ArrayList<>(Collections.nCopies(workers, ""));
            for (int k = 0; k < Math.min(present.size(), bounds.length - 1); k++) {
                String host = present.get(k).split(":")[0];
                Collections.fill(hosts.subList(bounds[k], bounds[k + 1]), host);
            }
            InjectedFaults.limit(endpoint, setup.experiment().faults(), hosts, 0);
        }

        @Override
        public CompletableFuture<Void> measureLinks() {
            return endpoint.measureLinks();
        }

        @Override
        public Optional<String> remark(Experiment complete, boolean isResumed) {
            return Optional.ofNullable(complete.settings().get(ExperimentKeys.SLICE_SHARES))
                    .filter(shares -> choosesShares() && !isResumed && complete.slices() > 1)
                    .map(shares -> "the workers serve the model in the shares " + shares + ", by their links");
        }
    }
}
