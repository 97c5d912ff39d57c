package laconic.network.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import laconic.network.auth.Invitation;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.socket.ProxySettings;
import laconic.network.socket.Threads;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests that the failure of a connection closes only that connection, and is logged. */
class ListenerTest {

    private static final Logger LOG = (Logger) LoggerFactory.getLogger("laconic.cluster");

    private final Invitation invitation = Invitation.create();
    private final Token token = invitation.token("");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final AtomicBoolean lacksThreads = new AtomicBoolean();
    private final Threads threads = new Threads("port", work -> {
        if (lacksThreads.getAndSet(false)) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        Threads.daemon("port", work);
    });
    private int port;

    @BeforeEach
    void listen() throws IOException {
        log.start();
        LOG.addAppender(log);
        var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        Listener listener = new Listener(at, invitation.identity(), token, (connection, hello) -> {
            if (((Hello.Link) hello).name().equals("faulty")) {
                throw new IllegalStateException("a bug");
            }
            connection.welcome(new Connection.Welcome("", ""));
            connection.close();
        });
        port = listener.port();
        listener.start(threads);
    }

    @AfterEach
    void close() {
        threads.end("the test has ended");
        LOG.detachAppender(log);
    }

    @Test
    void aRuntimeExceptionClosesOnlyItsConnection() throws IOException {
        assertOnlyConnectionFails("faulty", "a bug");
    }

    @Test
    void aThreadThatCannotStartClosesOnlyItsConnection() throws IOException {
        lacksThreads.set(true);
        assertOnlyConnectionFails("", "unable to create native thread");
    }

    private void assertOnlyConnectionFails(String name, String cause) throws IOException {
        Dialer dialer = new Access(TlsIdentity.create(), token, new ProxySettings(Map.of())).dialer(token.serverName());

        assertThatThrownBy(() -> dialer.probe("127.0.0.1:" + port, name)).isInstanceOf(IOException.class);
        dialer.probe("127.0.0.1:" + port, "");

        assertThat(threads.ended()).isNotDone();
        assertThat(log.list)
                .anyMatch(line -> line.getLevel() == Level.WARN
                        && line.getFormattedMessage().contains(cause));
    }
}
