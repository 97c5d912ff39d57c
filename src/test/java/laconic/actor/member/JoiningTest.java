package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.typed.Subscribe;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import laconic.Ports;
import laconic.actor.client.ClusterRuns;
import laconic.actor.wire.ActorSystems;
import laconic.actor.wire.AkkaSettings;
import laconic.network.ClusterException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests joining a cluster, including a member that is removed before it has joined, as on an overloaded machine. */
class JoiningTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** So nobody is in before all are there: both workers, and the one that removes the first of them. */
    private static final Config ALL_AT_ONCE = ConfigFactory.parseString("akka.cluster.min-nr-of-members = 3");

    /** @param removed completed when the first member that joined is removed */
    private static Behavior<Void> removingTheFirst(CompletableFuture<Void> removed) {
        return Behaviors.setup(context -> {
            Cluster cluster = Cluster.get(Adapter.toClassic(context.getSystem()));
            Behavior<ClusterEvent.MemberEvent> remover = Behaviors.receiveMessage(event -> {
                if (!removed.isDone() && !event.member().uniqueAddress().equals(cluster.selfUniqueAddress())) {
                    cluster.down(event.member().address());
                    removed.complete(null);
                }
                return Behaviors.same();
            });
            akka.cluster.typed.Cluster.get(context.getSystem())
                    .subscriptions()
                    .tell(Subscribe.create(context.spawn(remover, "remover"), ClusterEvent.MemberEvent.class));
            return Behaviors.empty();
        });
    }

    private static ClusterMember worker(String seed) {
        return start(MemberConfig.Role.WORKER, "127.0.0.1", 0, seed, ALL_AT_ONCE);
    }

    private static ClusterMember start(MemberConfig.Role role, String host, int port, String seed, Config settings) {
        try {
            return start(role, host, port, seed, TIMEOUT, settings);
        } catch (ClusterException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ClusterMember start(
            MemberConfig.Role role, String host, int port, String seed, Duration joinTimeout, Config settings)
            throws ClusterException, InterruptedException {
        return ClusterMember.start(
                new MemberConfig(
                        role,
                        host,
                        port,
                        List.of(seed),
                        joinTimeout,
                        TIMEOUT,
                        Members.metrics(0),
                        Members.NO_RECOVERY,
                        null,
                        settings.withFallback(Members.LONG_FAILURE_TIMEOUT),
                        null),
                "test",
                text -> null);
    }

    /** People write a machine's name where its server says the address, and the other way round. */
    @ParameterizedTest
    @CsvSource({"127.0.0.1, localhost", "localhost, 127.0.0.1"})
    @Tag("long")
    void aSeedMayBeCalledByAnotherName(String own, String other) throws Exception {
        int port = Ports.reserve();
        String seed = other + ":" + port;
        ClusterMember server = start(MemberConfig.Role.SERVER, own, port, seed, ConfigFactory.empty());
        ClusterMember worker = start(MemberConfig.Role.WORKER, own, 0, seed, ConfigFactory.empty());
        try {
            URI page = URI.create("http://127.0.0.1:" + worker.metricsPort() + "/live.json");
            assertThat(new ObjectMapper()
                            .readTree(page.toURL().openStream())
                            .get("members")
                            .findValuesAsText("address"))
                    .containsExactlyInAnyOrder(own + ":" + port, own + ":" + worker.port());
            assertThat(ClusterRuns.list(seed, Members.PLAIN, notice -> {}))
                    .as("as a client hears, too")
                    .isEmpty();
        } finally {
            for (ClusterMember member : List.of(worker, server)) {
                member.leave();
                member.await();
            }
        }
    }

    /** Its cluster is to have three members, and there is one. */
    @Test
    @Tag("long")
    void aMemberThatItsClusterKnowsGivesUpAfterTenTimesTheTimeout() {
        int port = Ports.reserve();
        assertThatThrownBy(() -> start(
                        MemberConfig.Role.SERVER,
                        "127.0.0.1",
                        port,
                        "127.0.0.1:" + port,
                        Duration.ofSeconds(1),
                        ALL_AT_ONCE))
                .isInstanceOf(ClusterException.class)
                .hasMessageStartingWith(
                        "no cluster let this machine in within 10 s; the other machines have not all accepted this one yet")
                .extracting(e -> ((ClusterException) e).exitCode())
                .isEqualTo(ClusterException.NOT_FINISHED);
    }

    @Test
    @Tag("long")
    @Tag("slow")
    void beginsAnew() throws Exception {
        int port = Ports.reserve();
        String seed = "127.0.0.1:" + port;
        CompletableFuture<Void> removed = new CompletableFuture<>();
        ActorSystem<Void> remover = ActorSystems.create(
                removingTheFirst(removed),
                AkkaSettings.member(
                        ALL_AT_ONCE.withFallback(Members.LONG_FAILURE_TIMEOUT),
                        "server",
                        "127.0.0.1",
                        port,
                        List.of(seed)),
                null);
        CompletableFuture<ClusterMember> first = starting(seed);
        assertThat(removed).succeedsWithin(TIMEOUT);
        CompletableFuture<ClusterMember> second = starting(seed);
        try {
            assertThat(first).succeedsWithin(TIMEOUT);
            assertThat(second).succeedsWithin(TIMEOUT);
        } finally {
            remover.terminate();
            for (CompletableFuture<ClusterMember> worker : List.of(first, second)) {
                worker.thenAccept(member -> {
                    member.leave();
                    member.await();
                });
            }
        }
    }

    /** A server does that to a member that has not answered its dismissal. */
    @Test
    @Tag("long")
    void aMemberThatIsMadeToLeaveWithoutADismissalHasNotFinished() throws Exception {
        int port = Ports.reserve();
        String seed = "127.0.0.1:" + port;
        ActorSystem<Void> server = ActorSystems.create(
                Behaviors.empty(),
                AkkaSettings.member(Members.LONG_FAILURE_TIMEOUT, "server", "127.0.0.1", port, List.of(seed)),
                null);
        try {
            Cluster cluster = Cluster.get(Adapter.toClassic(server));
            ClusterMember worker = start(MemberConfig.Role.WORKER, "127.0.0.1", 0, seed, ConfigFactory.empty());

            cluster.leave(new Address("akka", server.name(), "127.0.0.1", worker.port()));

            assertThat(worker.await()).as("the exit code of laconic node").isZero();
            assertThat(worker.dismissal()).isCompletedWithValueMatching(dismiss -> dismiss.exitCode() == 3);
        } finally {
            server.terminate();
        }
    }

    /** On an overloaded machine the others may remove the first machine's own worker. */
    @Test
    @Tag("long")
    void aRemovedMemberJoinsAgain() throws Exception {
        int port = Ports.reserve();
        String seed = "127.0.0.1:" + port;
        ActorSystem<Void> server = ActorSystems.create(
                Behaviors.empty(),
                AkkaSettings.member(Members.LONG_FAILURE_TIMEOUT, "server", "127.0.0.1", port, List.of(seed)),
                null);
        Cluster cluster = Cluster.get(Adapter.toClassic(server));
        ClusterMember worker = start(MemberConfig.Role.WORKER, "127.0.0.1", 0, seed, ConfigFactory.empty());
        try {
            CompletableFuture.runAsync(worker::await, task -> new Thread(task).start());
            Set<Member> seen = new HashSet<>();
            cluster.state().getMembers().forEach(seen::add);

            cluster.down(new Address("akka", server.name(), "127.0.0.1", worker.port()));

            await().atMost(TIMEOUT).untilAsserted(() -> {
                cluster.state().getMembers().forEach(seen::add);
                assertThat(seen).hasSize(3);
            });
        } finally {
            worker.leave();
            worker.await();
            server.terminate();
        }
    }

    private static CompletableFuture<ClusterMember> starting(String seed) {
        return CompletableFuture.supplyAsync(() -> worker(seed), task -> new Thread(task, "worker").start());
    }
}
