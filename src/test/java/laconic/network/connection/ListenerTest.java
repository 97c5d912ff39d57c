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
import laconic.network.auth.Invitation;
import laconic.network.auth.TlsIdentity;
import laconic.network.socket.Failures;
import laconic.network.socket.Lifetime;
import laconic.network.socket.ProxySettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests that the failure of a connection closes only that connection, and is logged. */
class ListenerTest {

    private static final Logger LOG = (Logger) LoggerFactory.getLogger("laconic.cluster");

    private final Invitation invitation = Invitation.create();
    private final Access access = new Access(invitation.identity(), invitation.token(""), new ProxySettings(Map.of()));
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Lifetime lifetime = new Lifetime("the port");

    private String address;

    @BeforeEach
    void listen() throws IOException {
        log.start();
        LOG.addAppender(log);
        var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        Listener listener = new Listener(at, access, (connection, hello) -> {
            switch (((Hello.Link) hello).name()) {
                case "a bug" -> throw new IllegalStateException("a bug");
                case "no thread" -> throw new OutOfMemoryError("no thread");
                default -> connection.welcomeAndClose(new Connection.Welcome("welcome", ""));
            }
        });
        address = "127.0.0.1:" + listener.port();
        listener.start(lifetime);
    }

    @AfterEach
    void close() {
        lifetime.end("the test has ended");
        LOG.detachAppender(log);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a bug", "no thread"})
    void aFailureClosesOnlyItsConnection(String cause) throws IOException {
        Dialer dialer = access.as(TlsIdentity.create()).dialer(access.token().serverName());

        assertThatThrownBy(() -> Failures.await(dialer.probe(address, cause))).isInstanceOf(IOException.class);

        assertThat(Failures.await(dialer.probe(address, "")).name()).isEqualTo("welcome");
        assertThat(lifetime.ended()).isNotDone();
        assertThat(log.list)
                .anyMatch(line -> line.getLevel() == Level.WARN
                        && line.getFormattedMessage().contains(cause));
    }
}
