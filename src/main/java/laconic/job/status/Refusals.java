package laconic.job.status;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import laconic.network.auth.Pass;
import laconic.network.call.Caller;
import laconic.network.call.RunCall;
import laconic.network.socket.EventLoops;
import laconic.report.terminal.RemoteProgress;

/** How a machine tells its leader why it cannot take part. */
public final class Refusals {

    /** What the leader has heard. */
    public record Refusal(String machine, String cause) {}

    private static final int CAUSE_LENGTH_MAX = 1000;
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private Refusals() {}

    /** Tells the leader why this machine cannot take part. Returns within seconds, and says nothing if no leader answers. */
    public static void report(Caller caller, String machine, String sentence) {
        CompletableFuture<?>[] calls = caller.addresses().stream()
                .map(address ->
                        CompletableFuture.runAsync(() -> tell(caller, address, machine, sentence), EventLoops.BLOCKING))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(calls)
                .exceptionally(failure -> null)
                .completeOnTimeout(null, PATIENCE.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    private static void tell(Caller caller, String address, String machine, String sentence) {
        try {
            caller.call(RunCall.REFUSAL, address, PATIENCE, (in, out) -> {
                out.writeUTF(line(machine, Pass.NAME_LENGTH_MAX));
                out.writeUTF(line(sentence, CAUSE_LENGTH_MAX));
                out.flush();
                in.readBoolean();
            });
        } catch (IOException _) {
            // This machine's own terminal has the cause.
        }
    }

    /** The leader's end of {@link #report}. */
    public static Refusal receive(DataInputStream in, DataOutputStream out) throws IOException {
        Refusal refusal = new Refusal(line(in.readUTF(), Pass.NAME_LENGTH_MAX), line(in.readUTF(), CAUSE_LENGTH_MAX));
        out.writeBoolean(true);
        return refusal;
    }

    private static String line(String text, int lengthMax) {
        String line = RemoteProgress.printable(text).strip();
        return line.substring(0, Math.min(line.length(), lengthMax));
    }
}
