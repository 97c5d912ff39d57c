package laconic.network.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import laconic.process.Timeouts;

/**
 * Connects to the first of a name's addresses that answers, as in RFC 8305. Java lists those of IPv4 first, also on a machine that has only
 * IPv6. And Kubernetes lists a pod on a dead node beside its replacement.
 */
final class SocketRace {
    private static final long HEAD_START_MILLIS = 250;

    private SocketRace() {}

    static Socket connect(List<InetSocketAddress> addresses) throws IOException {
        if (addresses.size() == 1) {
            return connect(addresses.get(0));
        }
        CompletableFuture<Socket> winner = new CompletableFuture<>();
        List<CompletableFuture<String>> failures = new ArrayList<>();
        for (int k = 0; k < addresses.size() && !winner.isDone(); k++) {
            CompletableFuture<String> failure = attempt(addresses.get(k), winner);
            failures.add(failure);
            CompletableFuture.anyOf(winner, failure)
                    .completeOnTimeout("", HEAD_START_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        CompletableFuture.anyOf(winner, CompletableFuture.allOf(failures.toArray(CompletableFuture[]::new)))
                .join();
        if (winner.isDone()) {
            return winner.join();
        }
        throw new IOException(
                failures.stream().map(CompletableFuture::join).distinct().collect(Collectors.joining(", ")));
    }

    /** The result completes only if the attempt fails, with the reason. */
    private static CompletableFuture<String> attempt(InetSocketAddress address, CompletableFuture<Socket> winner) {
        CompletableFuture<String> failure = new CompletableFuture<>();
        Threads.daemon("laconic-connect", () -> {
            try {
                Socket socket = connect(address);
                if (!winner.complete(socket)) {
                    Threads.close(socket);
                }
            } catch (IOException e) {
                failure.complete(e.getMessage());
            }
        });
        return failure;
    }

    private static Socket connect(InetSocketAddress address) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(address, Timeouts.millis(Timeouts.current().connect()));
            return socket;
        } catch (IOException e) {
            Threads.close(socket);
            throw e;
        }
    }
}
