package laconic.script.channel;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import laconic.store.BoundedLog;

/** Starts or attaches to a script's process, and reports the state of the latest one. {@code toString} names it in messages. */
public interface ProcessSource {

    /** A folder in which this JVM and the process can share files. */
    Path folder() throws IOException;

    /** Opens a channel to a new process. The given folder is empty, and only this user may access it. */
    SocketChannel connect(Path privateFolder, Watchdog timeout) throws IOException, ProcessGoneException;

    /** Whether this source can start a replacement process itself. */
    default boolean canRestart() {
        return true;
    }

    boolean isAlive();

    /** A number that changes while the process is active. */
    long activityCounter();

    /** How a disconnected process ended, as the start of an error message. */
    String describeExit();

    /** Whether a signal killed the latest process, so that a restart may succeed. */
    default boolean wasKilled() {
        return false;
    }

    /** Whether the processes lack memory, so that this machine is leaving its run. */
    default boolean endsMachine() {
        return false;
    }

    /** The latest process's exit code, valid after {@link #describeExit}; 0 if unknown. */
    default int exitCode() {
        return 0;
    }

    /** The script has said whether it has {@code data="own"}. */
    default void onOwnData(boolean hasOwnData) {
        // The user of an attached process has its output.
    }

    /** Whether the script's output and the texts of its errors must stay on this machine. */
    default boolean isPrivate() {
        return false;
    }

    /** What other machines may learn of the script's error. */
    default String shareable(String error) {
        return error;
    }

    /** The last lines that the process printed; empty if they are private. */
    List<String> output();

    /** Makes the process exit after its channel was closed. Returns whether it has exited. */
    boolean end(boolean atOnce);

    /** Waits until the process exits by itself, or is inactive for long. */
    default void awaitEnd() {
        // This JVM does not own the process.
    }

    /** The file to which the processes print; null if this JVM does not start them. */
    default BoundedLog outputFile() {
        return null;
    }

    /** Whether the output file outlives {@link #discard}. */
    default boolean storesOutput() {
        return false;
    }

    /** Deletes temporary files. No further process will start. */
    default void discard() {
        // Nothing to delete.
    }
}
