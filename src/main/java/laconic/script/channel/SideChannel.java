package laconic.script.channel;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** A second socket to a training loop, which a thread of the script serves during its steps. {@code side_channel.py} is the other end. */
public final class SideChannel implements Closeable {

    private final SocketChannel channel;

    public SideChannel(Path socket) throws IOException {
        try (SocketPath path = SocketPath.of(socket)) {
            channel = SocketChannel.open(path.address());
        }
    }

    /** Blocks until the reply; null if the reply is empty, or the process is gone. */
    public synchronized byte[] ask(byte[] request) {
        try {
            Channels.newOutputStream(channel)
                    .write(ByteBuffer.allocate(Integer.BYTES + request.length)
                            .putInt(request.length)
                            .put(request)
                            .array());
            DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
            byte[] reply = new byte[in.readInt()];
            in.readFully(reply);
            return reply.length == 0 ? null : reply;
        } catch (IOException e) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
