package laconic.job.status;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import laconic.network.auth.Pass;
import laconic.network.call.Caller;
import laconic.network.call.RunCall;
import laconic.network.socket.EventLoops;
import laconic.report.terminal.RemoteProgress;

/** Why machines cannot take part. Such a machine tells the leader and the standbys, and each of them remembers that until it comes back. */
public final class Refusals {

    /**
     * @param id the machine's identity, if its workers have joined; else empty
     * @param machine its name
     * @param heard by this process's clock
     */
    public record Refusal(String id, String machine, String cause, long heard) {

        /** Whether this is the refused command, which is still leaving. */
        boolean isOf(Attendee attendee) {
            return id.equals(attendee.id()) && attendee.started() - heard < 0;
        }

        private boolean isEndedBy(Attendee attendee) {
            return (id.equals(attendee.id()) || machine.equals(attendee.name())) && attendee.started() - heard >= 0;
        }

        private boolean isReplacedBy(Refusal next) {
            return machine.equals(next.machine) && (id.equals(next.id) || id.isEmpty() || next.id.isEmpty());
        }
    }

    private static final int KEPT_MAX = 100;
    private static final int LENGTH_MAX = 1000;
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final List<Refusal> kept = new ArrayList<>();

    /** Tells the leader why this machine cannot take part. Returns within seconds, and says nothing if no leader answers. */
    public static void report(Caller caller, String machine, String sentence) {
        report(caller, "", machine, sentence);
    }

    /** @param id as in {@link Refusal} */
    public static void report(Caller caller, String id, String machine, String sentence) {
        List<String> request = List.of(line(id), line(machine), line(sentence));
        CompletableFuture<?>[] calls = caller.addresses().stream()
                .map(address -> CompletableFuture.runAsync(() -> tell(caller, address, request), EventLoops.BLOCKING))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(calls)
                .exceptionally(failure -> null)
                .completeOnTimeout(null, PATIENCE.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    private static void tell(Caller caller, String address, List<String> request) {
        try {
            caller.call(RunCall.REFUSAL, address, PATIENCE, (in, out) -> {
                for (String text : request) {
                    out.writeUTF(text);
                }
                out.flush();
                in.readBoolean();
            });
        } catch (IOException _) {
            // This machine's own terminal has the cause.
        }
    }

    /** The other end of {@link #report}. */
    public Refusal receive(DataInputStream in, DataOutputStream out) throws IOException {
        String id = line(in.readUTF());
        String machine = line(in.readUTF());
        Refusal refusal = new Refusal(
                id,
                machine.substring(0, Math.min(machine.length(), Pass.NAME_LENGTH_MAX)),
                line(in.readUTF()),
                System.nanoTime());
        add(refusal);
        out.writeBoolean(true);
        return refusal;
    }

    /** A long text loses its middle, because its end has the advice. */
    private static String line(String text) {
        String line = RemoteProgress.printable(text).strip();
        int half = LENGTH_MAX / 2;
        return line.length() <= LENGTH_MAX
                ? line
                : line.substring(0, half - 1) + "…" + line.substring(line.length() - half);
    }

    synchronized void add(Refusal refusal) {
        kept.removeIf(each -> each.isReplacedBy(refusal));
        if (kept.size() == KEPT_MAX) {
            kept.removeFirst();
        }
        kept.add(refusal);
    }

    /** Forgets the machines that are back, and returns the others. */
    public synchronized List<Refusal> update(List<Attendee> here) {
        kept.removeIf(refusal -> here.stream().anyMatch(refusal::isEndedBy));
        return List.copyOf(kept);
    }
}
