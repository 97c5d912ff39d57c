package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import laconic.script.channel.AttachedProcess;
import laconic.script.channel.JsonChannel;
import laconic.script.channel.ProcessGoneException;
import laconic.script.channel.Watchdog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerRequestsTest {

    @TempDir
    Path folder;

    @Test
    void aCheckpointMayCompleteWhileTheLoopWaitsForTheOthers() throws Exception {
        JsonChannel.Line reply = stepsWithGather(
                script -> script.println("{\"progress\": true, \"kept\": 7, \"kept_step\": 70}\n{\"loss\": 0.5}"));

        assertThat(reply.fields().get("loss").doubleValue()).isEqualTo(0.5);
    }

    @Test
    void aLoopThatEndsWhileItWaitsIsGone() {
        assertThatThrownBy(() -> stepsWithGather(PrintStream::close)).isInstanceOf(ProcessGoneException.class);
    }

    /** The other workers answer only when the loop has reported its checkpoint of round 7. */
    private JsonChannel.Line stepsWithGather(Consumer<PrintStream> whileWaiting)
            throws IOException, ProcessGoneException {
        UnixDomainSocketAddress address = UnixDomainSocketAddress.of(folder.resolve("socket"));
        try (ServerSocketChannel listener =
                        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address);
                SocketChannel jvm = SocketChannel.open(address);
                PrintStream script =
                        new PrintStream(Channels.newOutputStream(listener.accept()), true, StandardCharsets.UTF_8);
                Watchdog timeout = new Watchdog(ModelProcess.TIMEOUT)) {
            PublishedState published = new PublishedState();
            PeerRequests requests = new PeerRequests(published, timeout);
            requests.peers = line -> {
                whileWaiting.accept(script);
                return published.checkpoints.request(7).thenApply(kept -> JsonChannel.NO_BYTES);
            };
            script.println("{\"progress\": true, \"ask\": \"gather\"}");
            return new JsonChannel(jvm, new AttachedProcess(address.getPath()), timeout, requests)
                    .ask(Map.of("do", "steps"), JsonChannel.NO_BYTES);
        }
    }
}
