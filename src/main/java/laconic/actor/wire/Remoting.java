package laconic.actor.wire;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.actor.CoordinatedShutdown;
import akka.stream.javadsl.Flow;
import akka.util.ByteString;
import com.typesafe.config.Config;
import java.time.Duration;

/** Patches two defects of Akka 2.8.5's remoting: it closes connections with malformed frames, and TLS connections left open at shutdown. */
public final class Remoting {

    private static final Duration CHECK_EVERY = Duration.ofSeconds(1);
    /** Longer than Akka needs to announce its shutdown to the other members ({@code shutdown-flush-timeout}). */
    private static final Duration FLUSH_DELAY = Duration.ofSeconds(2);

    private final ActorSystem system;
    private final FrameCheck check;
    private akka.stream.scaladsl.Flow<ByteString, ByteString, NotUsed> checked;

    private Remoting(ActorSystem system) {
        this.system = system;
        Config limits = system.settings().config().getConfig("akka.remote.artery.advanced");
        check = new FrameCheck(
                (int) Math.max(limits.getBytes("maximum-frame-size"), limits.getBytes("maximum-large-frame-size")));
    }

    /** Applies the patches for the lifetime of a system. */
    static void patch(ActorSystem system) {
        Remoting remoting = new Remoting(system);
        remoting.checkFrames();
        // Akka recreates the flow after one of its streams fails.
        remoting.repeat(CHECK_EVERY, remoting::checkFrames);
        Runnable endTls = () -> remoting.repeat(FLUSH_DELAY, remoting::endTls);
        ActorSystems.onShutdown(system, CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "end-tls", endTls);
    }

    private void repeat(Duration first, Runnable task) {
        system.scheduler().scheduleWithFixedDelay(first, CHECK_EVERY, task, system.dispatcher());
    }

    /** Inserts {@link FrameCheck} before Akka's framing, in the flow of all accepted connections. */
    private void checkFrames() {
        AkkaInternals.inboundFlow(system).filter(flow -> flow != checked).ifPresent(flow -> {
            checked = Flow.fromGraph(check).via(flow).asScala();
            AkkaInternals.setInboundFlow(system, checked);
        });
    }

    /**
     * Closes the TLS connections that remain at shutdown. Akka fails its inbound and outbound streams at the same moment. If the inbound
     * one is first, it completes the outbound one instead, and a completed TLS stream waits forever for the other end to close.
     */
    private void endTls() {
        AkkaInternals.stopTlsActors(system);
    }
}
