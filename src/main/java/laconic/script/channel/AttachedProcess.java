package laconic.script.channel;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;

/** Connects to a script process that the user starts and stops, and that listens on a named Unix socket. */
public record AttachedProcess(Path socket) implements ProcessSource {

    private static final int PAUSE_MILLIS = 500;

    @Override
    public Path folder() {
        return socket.toAbsolutePath().getParent();
    }

    @Override
    public SocketChannel connect(Path privateFolder, Watchdog timeout) throws IOException, ProcessGoneException {
        try (SocketPath socketPath = SocketPath.of(socket)) {
            for (long left = timeout.limitMillis(); left > 0; left -= PAUSE_MILLIS) {
                try {
                    return SocketChannel.open(socketPath.address());
                } catch (IOException e) {
                    timeout.ready(PAUSE_MILLIS);
                }
            }
        }
        throw new ProcessGoneException("nobody waits at " + socket + ": start the script with LACONIC_ATTACH=" + socket
                + " in its environment");
    }

    @Override
    public boolean canRestart() {
        return false;
    }

    @Override
    public boolean isAlive() {
        return true;
    }

    /** The process cannot be observed from here, so it always counts as active. */
    @Override
    public long activityCounter() {
        return System.nanoTime();
    }

    @Override
    public String describeExit() {
        return this + " hung up";
    }

    @Override
    public List<String> output() {
        return List.of();
    }

    @Override
    public boolean end(boolean atOnce) {
        return false; // this JVM does not own the process
    }

    @Override
    public String toString() {
        return "the process at " + socket;
    }
}
