package laconic.actor.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import laconic.network.tls.Certificates;
import laconic.network.tls.TlsCredentials;
import laconic.network.tls.TlsEngines;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a client does not take a starting server for one with other certificates. */
class ClientSystemTest {

    @Test
    void aServerThatHangsUpIsAskedAgain(@TempDir Path directory) throws Exception {
        Certificates certificates = new Certificates(directory);
        Path tls = certificates.member(certificates.authority(), "ip:127.0.0.1", "-1d");
        SSLContext context = TlsCredentials.read(tls).context();
        CompletableFuture<String> notice = new CompletableFuture<>();
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            FutureTask<Boolean> served = new FutureTask<>(() -> {
                boolean hasShaken = false;
                while (!hasShaken) {
                    try (Socket socket = server.accept()) {
                        hasShaken = notice.isDone() && shakesHands(context, socket);
                    }
                }
                return true;
            });
            new Thread(served).start();

            ClientSystem.await(new InetSocketAddress("127.0.0.1", server.getLocalPort()), tls, notice::complete);

            assertThat(served).succeedsWithin(Duration.ofMinutes(1));
        }
        assertThat(notice.getNow(""))
                .contains("it is still starting", "retrying")
                .doesNotContain("do not agree");
    }

    private static boolean shakesHands(SSLContext context, Socket plain) {
        try {
            SSLSocket secured = (SSLSocket) context.getSocketFactory().createSocket(plain, null, true);
            secured.setSSLParameters(TlsEngines.parameters());
            return secured.getInputStream().read() < 0;
        } catch (IOException e) {
            return false; // The client only looks whether the port is open.
        }
    }
}
