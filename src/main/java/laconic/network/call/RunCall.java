package laconic.network.call;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import laconic.network.auth.Token;
import laconic.network.connection.Connection;
import laconic.network.connection.Hello;
import laconic.process.Timeouts;

/** A single request to a machine that may lead. A {@link Caller} makes it. */
public enum RunCall {
    /** The request describes the caller's copy, and the answer is the stream of a {@link laconic.store.FolderMirror}. */
    MIRROR(Hello.Purpose.MIRROR, true),
    /** The request is whether the stop is forced. Each second the leader says what it waits for. Then come a sentence, and the name of the result. */
    STOP(Hello.Purpose.STOP, true),
    /** The request is a name. The answer is whether the removal is stored. */
    REMOVE(Hello.Purpose.REMOVE, true),
    /** The answer is a worker's output, which may have the secrets of that worker's machine. */
    OUTPUT(Hello.Purpose.OUTPUT, true),
    /** The answer is the run's log, or its logged numbers. */
    LOG(Hello.Purpose.LOG, false),
    /** The answer is the run's status. A standby answers, too. */
    STATUS(Hello.Purpose.STATUS, false),
    /** The answer is what a live page shows. */
    PAGE(Hello.Purpose.PAGE, false),
    /** The answer is the list of the shared files, or their contents. */
    CODE(Hello.Purpose.CODE, false),
    /** The request is a machine's identity and name, and why it cannot take part. One byte comes back. */
    REFUSAL(Hello.Purpose.REFUSAL, false),
    /** The answer is the file of the newest common model, which every worker has anyway. */
    MODEL(Hello.Purpose.MODEL, false);

    /** One end's part of a call. */
    @FunctionalInterface
    public interface Exchange {
        void run(DataInputStream in, DataOutputStream out) throws IOException;
    }

    @FunctionalInterface
    public interface Service {
        void answer(RunCall call, DataInputStream in, DataOutputStream out) throws IOException, InterruptedException;
    }

    private final Hello.Purpose purpose;

    /** Whether the caller must show the run's key. Otherwise any token of the run is enough. */
    private final boolean isForOwner;

    RunCall(Hello.Purpose purpose, boolean isForOwner) {
        this.purpose = purpose;
        this.isForOwner = isForOwner;
    }

    public static RunCall of(Hello.Purpose purpose) {
        return Arrays.stream(values())
                .filter(each -> each.purpose == purpose)
                .findFirst()
                .orElseThrow();
    }

    Hello.Purpose purpose() {
        return purpose;
    }

    /** See {@link CallStreams#serve}. */
    public void serve(Connection connection, Token token, Service service) throws IOException {
        if (isForOwner) {
            CallStreams.requireOwner(connection, token);
        }
        CallStreams.serve(
                connection,
                Timeouts.current().checkpoint(),
                streams -> service.answer(this, streams.in(), streams.out()));
    }
}
