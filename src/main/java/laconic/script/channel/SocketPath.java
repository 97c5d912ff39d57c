package laconic.script.channel;

import java.io.Closeable;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Shortens a Unix socket's path to the address limit of about 100 bytes, through a symbolic link that lasts until {@link #close}. */
public record SocketPath(Path path, Path link) implements Closeable {

    private static final int BYTES_MAX = 100;

    /** Not java.io.tmpdir, which may be the cause of the long path. */
    private static final Path SHORT = Path.of("/tmp");

    public static SocketPath of(Path socket) throws IOException {
        Path whole = socket.toAbsolutePath();
        if (whole.toString().getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX) {
            return new SocketPath(whole, null);
        }
        Path link = Files.createTempDirectory(SHORT, "laconic-").resolve("to");
        Files.createSymbolicLink(link, whole.getParent());
        return new SocketPath(link.resolve(whole.getFileName()), link);
    }

    public UnixDomainSocketAddress address() {
        return UnixDomainSocketAddress.of(path);
    }

    @Override
    public void close() throws IOException {
        if (link != null) {
            Files.delete(link);
            Files.delete(link.getParent());
        }
    }
}
