package laconic.network.call;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import laconic.network.ClusterException;
import laconic.network.auth.Token;
import laconic.network.connection.Connection;
import laconic.network.socket.EventLoops;
import laconic.network.socket.Failures;
import laconic.network.socket.Proxy;
import laconic.process.Timeouts;

/**
 * The answers of all machines that may lead to one call. They are asked at the same time, because a lost machine answers nothing.
 *
 * @param answers by address, in the order of their arrival
 * @param failures by address
 */
public record Poll<T>(Map<String, T> answers, Map<String, IOException> failures) {

    @FunctionalInterface
    public interface Question<T> {
        T ask(DataInputStream in, DataOutputStream out) throws IOException;
    }

    /** After the first answer, the other machines get this time to give a better one. */
    private static final Duration GRACE = Duration.ofMillis(800);

    /** @param isFinal whether an answer makes the others needless */
    public static <T> Poll<T> of(Caller caller, RunCall call, Question<T> question, Predicate<T> isFinal)
            throws InterruptedException {
        Poll<T> poll = new Poll<>(new LinkedHashMap<>(), new LinkedHashMap<>());
        BlockingQueue<Runnable> results = new LinkedBlockingQueue<>();
        for (String address : caller.addresses()) {
            EventLoops.BLOCKING.execute(() -> results.add(poll.ask(caller, call, address, question)));
        }
        for (int k = 0; k < caller.addresses().size(); k++) {
            // Each call has its own time-outs.
            Runnable result =
                    poll.answers.isEmpty() ? results.take() : results.poll(GRACE.toNanos(), TimeUnit.NANOSECONDS);
            if (result == null) {
                break;
            }
            result.run();
            if (poll.answers.values().stream().anyMatch(isFinal)) {
                break;
            }
        }
        return poll;
    }

    /** Returns the step that notes the result. Only the asking thread runs that step. */
    private Runnable ask(Caller caller, RunCall call, String address, Question<T> question) {
        List<T> answer = new ArrayList<>();
        try {
            caller.call(call, address, Timeouts.current().reply(), (in, out) -> answer.add(question.ask(in, out)));
            return () -> answers.put(address, answer.get(0));
        } catch (IOException e) {
            return () -> failures.put(address, e);
        } catch (RuntimeException | Error e) {
            return () -> failures.put(address, new IOException(e));
        }
    }

    /** @throws ClusterException if asking again cannot help. Among several leaders, one may be ending an earlier run */
    public void requireAdmission(Token token) throws ClusterException {
        for (Map.Entry<String, IOException> each : failures.entrySet()) {
            IOException failure = each.getValue();
            boolean isFinal = answers.isEmpty() && !token.hasElection();
            if (failure instanceof Connection.Removed || failure instanceof Proxy.Denied && answers.isEmpty()) {
                throw ClusterException.badInput(failure.getMessage());
            }
            if (failure instanceof Connection.Refused && isFinal) {
                throw ClusterException.badInput("the machine at " + each.getKey() + " " + failure.getMessage());
            }
        }
    }

    /** Why the machines have not answered. */
    public String obstacles() {
        return failures.entrySet().stream()
                .map(each -> each.getKey() + ": " + reason(each.getValue()))
                .collect(Collectors.joining("; "));
    }

    private static String reason(IOException failure) {
        return failure instanceof Connection.Refused
                ? "it has another secret, another --run, or another release"
                : Failures.reason(failure);
    }
}
