package laconic.network.socket;

import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the failures of Netty and of futures into the exceptions and words of Java's sockets. */
public final class Failures {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    /** Netty puts the system call before the system's words, and the address behind them. */
    private static final Pattern ANNOTATED =
            Pattern.compile("(?:\\w+\\(\\.\\.\\) failed[^:]*: )?(.*?)(?:: \\S*/\\S+)?");

    private Failures() {}

    /** The failure without the wrappers of futures and decoders. */
    public static Throwable cause(Throwable failure) {
        boolean isWrapper = failure instanceof CompletionException || failure instanceof DecoderException;
        return isWrapper && failure.getCause() != null ? cause(failure.getCause()) : failure;
    }

    /** Such as "Connection refused". */
    public static String reason(Throwable failure) {
        Throwable cause = cause(failure);
        if (!(cause instanceof IOException)) {
            return cause.toString();
        }
        if (cause.getMessage() == null) {
            return "the connection was closed";
        }
        Matcher words = ANNOTATED.matcher(cause.getMessage());
        return words.matches() ? words.group(1) : cause.getMessage();
    }

    /** Whether the network or the other end has caused the failure. Any other failure is a bug, or a lack of memory or threads. */
    public static boolean isOfNetwork(Throwable failure) {
        Throwable cause = cause(failure);
        return cause instanceof IOException || cause instanceof DecoderException;
    }

    /** Whether a host's name has given no address. */
    public static boolean isOfLookUp(Throwable failure) {
        return failure instanceof UnknownHostException || failure.getCause() != null && isOfLookUp(failure.getCause());
    }

    /** Logs a failure, with a warning unless {@link #isOfNetwork}. */
    public static void log(String what, Throwable failure) {
        if (!isOfNetwork(failure)) {
            LOG.warn("{}: {}", what, cause(failure).toString());
        }
        LOG.debug(what, failure);
    }

    /** Waits for a future that has a time-out of its own. Never call it on an event loop. */
    public static <T> T await(CompletableFuture<T> future) throws IOException {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw cause(e) instanceof IOException failure ? failure : new IOException(reason(e), e);
        }
    }
}
