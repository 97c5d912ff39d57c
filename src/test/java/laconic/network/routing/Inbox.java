package laconic.network.routing;

import java.time.Duration;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import laconic.network.frame.CompositeBuffer;

/** Keeps what an endpoint's member gets. */
final class Inbox implements Endpoint.Receiver {

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    record Arrived(String from, byte[] bytes, Runnable taken) {}

    final BlockingQueue<Arrived> arrived = new LinkedBlockingQueue<>();

    static Inbox of(Endpoint endpoint) {
        Inbox inbox = new Inbox();
        endpoint.attach(endpoint.name() + ":7", inbox);
        return inbox;
    }

    static void send(Endpoint from, Endpoint to, byte[] bytes) {
        from.sendFrame(to.name() + ":7", "node", CompositeBuffer.of(bytes), sent -> {});
    }

    static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    @Override
    public void onAkka(String from, byte[] bytes) {
        arrived.add(new Arrived(from, bytes, () -> {}));
    }

    @Override
    public void onFrame(String from, String actor, CompositeBuffer frame, Runnable taken) {
        arrived.add(new Arrived(from, frame.toBytes(), taken));
    }

    Arrived next() throws InterruptedException {
        return arrived.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
