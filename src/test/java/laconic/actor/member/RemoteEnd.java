package laconic.actor.member;

import java.io.IOException;
import java.net.Socket;

/** Reads from a socket to find out whether the remote end replies or closes the connection. */
final class RemoteEnd {

    private RemoteEnd() {}

    /**
     * The first byte that it says; −1 if it closes instead. That shows as an end, a reset, a broken pipe or an alert, whichever
     * of the two ends is quicker. There is no limit: a test that hangs fails by its name.
     */
    public static int firstByte(Socket socket) {
        try {
            return socket.getInputStream().read();
        } catch (IOException closed) {
            return -1;
        }
    }
}
