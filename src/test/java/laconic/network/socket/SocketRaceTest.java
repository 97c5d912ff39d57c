package laconic.network.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

class SocketRaceTest {
    private static TcpConnection connect(InetSocketAddress... addresses) throws IOException {
        EventLoop loop = EventLoops.next();
        return Failures.await(SocketRace.run(loop, List.of(addresses), each -> SocketRace.connect(loop, each)));
    }

    @Test
    void theAddressThatAnswersWins() throws IOException {
        InetAddress here = InetAddress.getLoopbackAddress();
        try (ServerSocket open = new ServerSocket(0, 1, here);
                Socket bound = new Socket()) {
            bound.bind(new InetSocketAddress(here, 0));
            var closed = new InetSocketAddress(here, bound.getLocalPort());
            try (TcpConnection connection = connect(closed, new InetSocketAddress(here, open.getLocalPort()))) {
                assertThat(connection.remoteAddress().getPort()).isEqualTo(open.getLocalPort());
            }
            assertThatThrownBy(() -> connect(closed, closed)).hasMessage("Connection refused");
        }
    }
}
