package laconic.network.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Collectors;
import laconic.network.ClusterException;
import laconic.network.auth.Invitation;
import laconic.network.socket.HostPort;
import laconic.network.socket.Lifetime;
import laconic.network.socket.ProxySettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an endpoint behind a CONNECT server on the loopback. Only that server knows the server endpoint's name. */
class ProxyTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String FIRST = "first.invalid:443";
    private static final Invitation INVITATION = Invitation.create();

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> notices = new CopyOnWriteArrayList<>();
    private final CompletableFuture<String> retry = new CompletableFuture<>();
    private final ServerSocket server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final String address = "127.0.0.1:" + server.getLocalPort();
    private final ExecutorService joining = Executors.newSingleThreadExecutor();

    ProxyTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        joining.shutdownNow();
        server.close();
    }

    /** @param port to which tunnels lead; 0 for none */
    private void serve(String answer, int port) {
        serve(client -> () -> tunnel(client, answer, port));
    }

    private void serve(Function<Socket, Lifetime.Work> handling) {
        Relay.start(() -> {
            while (true) {
                Relay.start(handling.apply(server.accept()));
            }
        });
    }

    private void tunnel(Socket client, String answer, int port) throws IOException {
        try (client) {
            requests.add(new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .collect(Collectors.joining("\n")));
            client.getOutputStream().write((answer + "\r\nVia: test\r\n\r\n").getBytes(UTF_8));
            if (port != 0) {
                forward(client, port);
            }
        }
    }

    private static void forward(Socket client, int port) throws IOException {
        try (Socket first = new Socket(InetAddress.getLoopbackAddress(), port)) {
            Relay.start(() -> first.getInputStream().transferTo(client.getOutputStream()));
            client.getInputStream().transferTo(first.getOutputStream());
        }
    }

    /** The server of RFC 1928 and RFC 1929, with the user ada and the password p@ß. */
    private void tunnelBySocks(Socket client, int reply, int port) throws IOException {
        try (client) {
            DataInputStream in = new DataInputStream(client.getInputStream());
            in.skipNBytes(1);
            boolean offersPassword = field(in).contains("\2");
            client.getOutputStream().write(new byte[] {5, (byte) (offersPassword ? 2 : 0xff)});
            in.skipNBytes(1);
            boolean isKnown = (field(in) + ":" + field(in)).equals("ada:p@ß");
            client.getOutputStream().write(new byte[] {1, (byte) (isKnown ? 0 : 1)});
            in.skipNBytes(4);
            requests.add(field(in) + ":" + in.readUnsignedShort());
            client.getOutputStream().write(new byte[] {5, (byte) reply, 0, 1, 0, 0, 0, 0, 0, 0});
            forward(client, port);
        }
    }

    private static String field(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readUnsignedByte()), UTF_8);
    }

    private WorkerEndpoint join(String url) throws ClusterException, InterruptedException {
        return WorkerEndpoint.open(
                INVITATION.token(FIRST), null, TIMEOUT, new ProxySettings(Map.of("HTTPS_PROXY", url)), notice -> {
                    notices.add(notice);
                    if (notice.endsWith("retrying")) {
                        retry.complete(notice);
                    }
                });
    }

    private String firstRetry() {
        joining.execute(() -> assertThatThrownBy(() -> join(address)).isInstanceOf(InterruptedException.class));
        return assertThat(retry).succeedsWithin(TIMEOUT).asString().actual();
    }

    private static void assertCarriesALargeFrame(Endpoint first, Endpoint joined) throws InterruptedException {
        Inbox inbox = Inbox.of(joined);
        Inbox.send(first, joined, new byte[1 << 20]);
        assertThat(inbox.next().bytes()).hasSize(1 << 20);
    }

    @Test
    void aSocksProxyGetsThePasswordAndResolvesTheName() throws Exception {
        try (ServerEndpoint first = new ServerEndpoint(INVITATION, 0, "")) {
            serve(client -> () -> tunnelBySocks(client, 0, first.port()));
            try (WorkerEndpoint joined = join("socks5://ada:p%40ß@" + address)) {
                assertCarriesALargeFrame(first, joined);
                assertThat(requests).hasSizeGreaterThan(1).containsOnly(FIRST);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', give a user and a password",
        "ada:hidden@, check the user and the password",
        "ada:p@ß@, allow only port 443"
    })
    void aDenialOfASocksProxyIsBadInput(String credentials, String advice) {
        serve(client -> () -> tunnelBySocks(client, 2, 0));

        assertThatThrownBy(() -> join("socks5h://" + credentials + address))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.exitCode()).isEqualTo(2))
                .hasMessageContainingAll("the proxy " + address, advice)
                .hasMessageNotContaining("hidden");
    }

    @Test
    void allConnectionsOfALinkTakeTheProxy() throws Exception {

        try (ServerEndpoint first = new ServerEndpoint(INVITATION, 0, "")) {
            serve("HTTP/1.0 200 Connection established", first.port());
            try (WorkerEndpoint joined = join("http://ada:p%40ß+%@:/w@" + address + "/")) {
                assertCarriesALargeFrame(first, joined);

                assertThat(requests)
                        .hasSizeGreaterThan(1)
                        .containsOnly("CONNECT " + FIRST + " HTTP/1.1\nhost: " + FIRST + "\nProxy-Authorization: Basic "
                                + Base64.getEncoder().encodeToString("ada:p@ß+%@:/w".getBytes(UTF_8)));
            }
        }
        assertThat(notices).containsExactly("this machine connects through the proxy " + address + " of HTTPS_PROXY");
    }

    @ParameterizedTest
    @CsvSource({
        "403 Forbidden, ada:hidden@, allow only port 443",
        "407 Proxy Authentication Required, '', give a user and a password",
        "407 Proxy Authentication Required, ada:hidden@, check the user and the password",
        "401 Unauthorized, ada:hidden@, check the user and the password"
    })
    void aDenialIsBadInputAndIsNotRepeated(String status, String credentials, String advice) {
        serve("HTTP/1.1 " + status, 0);

        assertThatThrownBy(() -> join(credentials + address))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.exitCode()).isEqualTo(2))
                .hasMessageContainingAll("the proxy " + address, status, advice)
                .hasMessageNotContaining("hidden");
        assertThat(requests).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"HTTP/1.1 503 Service Unavailable, answers \"503 Service Unavailable\"", "SSH-2.0, does not speak HTTP"
    })
    void anotherAnswerIsNamed(String answer, String words) {
        serve(answer, 0);

        assertThat(firstRetry()).contains(address + " of HTTPS_PROXY " + words).doesNotContain("firewall");
    }

    @Test
    void anUnreachableProxyIsNamed() throws IOException {
        server.close();

        assertThat(firstRetry())
                .contains(address + " of HTTPS_PROXY cannot be reached")
                .doesNotContain("firewall");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "socks4://ada:hidden@p:1",
                "https://ada:hidden@p",
                "http://ada:hidden",
                "ada:hidden@p:0",
                "http://"
            })
    void anotherUrlIsRefusedWithoutItsText(String url) {
        assertThatThrownBy(() -> new ProxySettings(Map.of("HTTPS_PROXY", url)).proxyFor(HostPort.parse(FIRST)))
                .hasMessageStartingWith("HTTPS_PROXY is not of the form")
                .hasMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @CsvSource({
        "p, p:80",
        "socks5://p, p:1080",
        "HTTP://p:3128/, p:3128",
        "http://[fd00::1], [fd00::1]:80",
        "a:b@[fd00::1]:8, [fd00::1]:8"
    })
    void theVariableInLowerCaseWins(String url, String proxy) throws IOException {
        assertThat(new ProxySettings(Map.of("https_proxy", url, "HTTPS_PROXY", "other"))
                        .proxyFor(HostPort.parse(FIRST)))
                .hasToString("the proxy " + proxy + " of https_proxy");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                 | localhost:1       | true
            ''                 | 127.0.1.1:1       | true
            ''                 | [::1]:1           | true
            ''                 | a.example:1       | false
            *                  | 10.0.0.1:1        | true
            b, A.example       | a.example.:1      | true
            example            | a.example:1       | true
            .example           | example:1         | true
            *.example          | a.b.example:1     | true
            ample,,            | a.example:1       | false
            a.example:2        | a.example:2       | true
            a.example:2        | a.example:1       | false
            10.0.0.1           | 10.0.0.1:1        | true
            0.0.1              | 10.0.0.1:1        | false
            172.16.0.0/12      | 172.31.255.1:1    | true
            172.16.0.0/12      | 172.32.0.1:1      | false
            10.0.0.0/33 10/x   | 10.0.0.0:1        | false
            ::/0               | 10.0.0.1:1        | false
            fd00::/8           | [fd12::1]:1       | true
            fd00::/8           | [fe00::1]:1       | false
            [fd00:0::1]        | [fd00::1]:1       | true
            [fd00::1]:2        | [fd00::1]:1       | false
            """)
    void noProxyNamesTheDirectConnections(String list, String to, boolean isDirect) throws IOException {
        for (String variable : List.of("no_proxy", "NO_PROXY")) {
            ProxySettings settings = new ProxySettings(Map.of("HTTPS_PROXY", "p", variable, list));
            assertThat(settings.proxyFor(HostPort.parse(to)) == null).isEqualTo(isDirect);
        }
    }
}
