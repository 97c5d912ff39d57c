package laconic.job.code;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import laconic.experiment.BadInputException;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.network.call.Poll;
import laconic.network.call.RunCall;
import laconic.network.connection.Silence;
import laconic.network.socket.Proxy;
import laconic.process.Timeouts;

/** Asks a run's machines for their {@link SharedCode}. */
public record CodeSource(Caller caller, Consumer<String> notices) {

    /**
     * One machine's answer.
     *
     * @param isOrigin whether that machine's command has {@code --share-code}
     * @param bytes of its offer; empty if it shares nothing
     */
    private record Answer(boolean leads, boolean isOrigin, byte[] bytes) {
        boolean shares() {
            return bytes.length > 0;
        }
    }

    /**
     * @param offer empty if that machine shares nothing
     * @param leads whether that machine leads
     */
    public record Found(String address, Optional<Offer> offer, boolean leads, boolean isOrigin) {}

    private static final int OFFER_BYTES_MAX = 4 << 20;
    private static final long RETRY_MILLIS = 1000;

    /** The leader's code is the run's. Without a leader, the command that a user has typed has the newest code. */
    private static final Comparator<Answer> BEST_LAST =
            Comparator.comparing(Answer::shares).thenComparing(Answer::leads).thenComparing(Answer::isOrigin);

    /**
     * Asks until the best answer is a wanted one, and tells the user what delays that answer.
     *
     * @throws ClusterException after the time-out, and if the run refuses this machine
     */
    public Found await(Predicate<Found> isWanted, Duration timeout) throws ClusterException, InterruptedException {
        return await(isWanted, timeout, obstacle -> obstacle + "; retrying");
    }

    /** @param explanation makes a notice from the obstacle, if the first answer is not a wanted one */
    public Found await(Predicate<Found> isWanted, Duration timeout, UnaryOperator<String> explanation)
            throws ClusterException, InterruptedException {
        long began = System.nanoTime();
        boolean isExplained = false;
        while (true) {
            Poll<Answer> poll = Poll.of(caller, RunCall.CODE, CodeSource::ask, each -> each.leads && each.shares());
            poll.requireAdmission(caller.token());
            Optional<Found> best = poll.answers().entrySet().stream()
                    .max(Map.Entry.comparingByValue(BEST_LAST))
                    .map(each -> found(each.getKey(), each.getValue()))
                    .filter(isWanted);
            if (best.isPresent()) {
                return best.get();
            }
            if (System.nanoTime() - began > timeout.toNanos()) {
                throw ClusterException.notFinished(obstacle(poll, " within " + timeout.toSeconds() + " s"));
            }
            if (!isExplained) {
                isExplained = true;
                notices.accept(explanation.apply(obstacle(poll, " yet")));
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    private static Answer ask(DataInputStream in, DataOutputStream out) throws IOException {
        out.writeBoolean(false);
        out.flush();
        boolean leads = in.readBoolean();
        boolean isOrigin = in.readBoolean();
        int length = in.readInt();
        if (length < 0 || length > OFFER_BYTES_MAX) {
            throw new IOException("a list of files of " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return new Answer(leads, isOrigin, bytes);
    }

    private static Found found(String address, Answer answer) {
        Optional<Offer> offer = Optional.of(answer).filter(Answer::shares).map(each -> Offer.decode(each.bytes));
        return new Found(address, offer, answer.leads, answer.isOrigin);
    }

    private String obstacle(Poll<Answer> poll, String duration) {
        if (!poll.answers().isEmpty()) {
            return "no machine has shared its code" + duration + " (one needs --share-code)";
        }
        try {
            IOException failure = poll.failures().get(caller.addresses().get(0));
            return Silence.sentence(caller.token(), duration, failure, caller.hasProxy());
        } catch (Proxy.Denied e) {
            throw new BadInputException(e.getMessage(), e);
        }
    }

    /** Fetches the files that the folder lacks. A broken connection leaves the folder as it was. */
    public void fetch(Found found, ProjectFolder folder, ProjectFolder.Plan plan) throws IOException {
        caller.call(RunCall.CODE, found.address, Timeouts.current().reply(), (in, out) -> {
            out.writeBoolean(true);
            out.writeUTF(found.offer.orElseThrow().hash());
            out.writeInt(plan.wanted().size());
            for (String name : plan.wanted()) {
                out.writeUTF(name);
            }
            out.flush();
            folder.receive(plan, in).forEach(notices);
        });
    }
}
