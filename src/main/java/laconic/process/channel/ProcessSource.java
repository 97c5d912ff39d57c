package laconic.process.channel;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;

/** Where the processes of one model come from, and what is known of the last. {@code toString} names it in sentences. */
public interface ProcessSource {

    /** A folder in which this end and the process may share files. */
    Path folder() throws IOException;

    /**
     * A channel to a new process.
     *
     * @param own an empty folder that only this user may enter
     */
    SocketChannel connect(Path own, Watchdog timeout) throws IOException, ProcessGoneException;

    /** Whether another process comes by itself when one is asked for. */
    default boolean renews() {
        return true;
    }

    /** Whether the process may still answer. */
    boolean alive();

    /** A number that changes while the process does anything. */
    long signs();

    /** What became of a process that hung up, as a sentence's beginning. */
    String ending();

    /** Whether the last process was ended by a signal from elsewhere, so that another one may fare better. */
    default boolean killed() {
        return false;
    }

    /** The exit code of the last process, once {@link #ending} has been asked; 0 where it is not known. */
    default int exitCode() {
        return 0;
    }

    /** What it printed last. */
    List<String> output();

    /**
     * Sees to it that the process ends, when its channel is closed.
     *
     * @return whether it has
     */
    boolean end(boolean atOnce);

    /** Waits until the process ends by itself, or does nothing for long. */
    default void awaitEnd() {
        // It is not ours.
    }

    /** The file to which the processes print; null where they are not started from here. */
    default Path outputFile() {
        return null;
    }

    /** Whether that file stays after {@link #discard}. */
    default boolean storesOutput() {
        return false;
    }

    /** There will be no other process: what was kept of them is not needed. */
    default void discard() {
        // Nothing was.
    }
}
