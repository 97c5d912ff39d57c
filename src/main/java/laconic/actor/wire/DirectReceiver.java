package laconic.actor.wire;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import laconic.network.frame.CompositeBuffer;
import laconic.network.link.WaitingFrames;
import laconic.network.socket.TcpConnection;

/**
 * The receiving end of a direct connection. A large frame waits until the receivers have taken enough earlier ones, and the connection is not
 * read meanwhile. The sender's {@link LivenessDetector} gets a heartbeat for each second in which bytes arrive or a frame waits.
 */
final class DirectReceiver {

    /** Smaller frames wait for their receiver without a limit, because counting them would slow down short rounds. */
    private static final int LARGE = 1 << 17;

    private final TcpConnection connection;
    private final DirectStream.Reader frames;
    private final WaitingFrames waiting;
    private final Deque<DirectStream.Arrived> complete = new ArrayDeque<>();
    private long heartbeatAt = System.nanoTime();
    private boolean isPaused;

    private DirectReceiver(TcpConnection connection, DirectStream.Reader frames) {
        this.connection = connection;
        this.frames = frames;
        waiting = new WaitingFrames(() -> connection.loop().execute(this::deliver));
    }

    /** Call it on the connection's event loop. The first heartbeat accepts the connection. */
    static void start(TcpConnection connection, DirectStream.Reader frames) {
        DirectReceiver receiver = new DirectReceiver(connection, frames);
        connection.read(receiver::onBytes);
        receiver.sendHeartbeat();
        long nanos = LivenessDetector.HEARTBEAT_NANOS;
        var timer = connection.loop().scheduleWithFixedDelay(receiver::onSecond, nanos, nanos, TimeUnit.NANOSECONDS);
        connection.closed().thenRun(() -> timer.cancel(false));
    }

    private void sendHeartbeat() {
        heartbeatAt = System.nanoTime();
        connection.write(out -> out.write(DirectPort.HEARTBEAT));
    }

    private void onSecond() {
        if (isPaused) {
            sendHeartbeat();
        }
    }

    private void onBytes(ByteBuf in) throws IOException {
        if (System.nanoTime() - heartbeatAt > LivenessDetector.HEARTBEAT_NANOS) {
            sendHeartbeat();
        }
        DirectStream.Arrived next = frames.read(in);
        if (next != null) {
            complete.add(next);
            deliver();
        }
    }

    private void deliver() {
        while (!complete.isEmpty()) {
            CompositeBuffer frame = complete.peek().frame();
            Runnable taken = frame.length() < LARGE ? () -> {} : waiting.admit(frame);
            if (taken == null) {
                break;
            }
            complete.remove().receiver().accept(new TransportMessage.Direct(frame, null, taken));
        }
        if (isPaused == complete.isEmpty()) {
            isPaused = !isPaused;
            if (isPaused) {
                connection.pauseReading();
            } else {
                connection.resumeReading();
            }
        }
    }
}
