package laconic.network.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

class SocketRaceTest {
    @Test
    void theAddressThatAnswersWins() throws IOException {
        InetAddress here = InetAddress.getLoopbackAddress();
        try (ServerSocket open = new ServerSocket(0, 1, here);
                Socket bound = new Socket()) {
            bound.bind(new InetSocketAddress(here, 0));
            var closed = new InetSocketAddress(here, bound.getLocalPort());
            try (Socket socket =
                    SocketRace.connect(List.of(closed, new InetSocketAddress(here, open.getLocalPort())))) {
                assertThat(socket.getPort()).isEqualTo(open.getLocalPort());
            }
            assertThatThrownBy(() -> SocketRace.connect(List.of(closed, closed)))
                    .hasMessage("Connection refused");
        }
    }
}
