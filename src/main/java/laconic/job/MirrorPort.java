package laconic.job;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A standby's copies: the leader's rows and logs, and the files that the scripts have saved. */
public interface MirrorPort {

    /** Copies the leader's rows until the connection ends. A call for a later term ends the earlier ones. */
    CompletableFuture<Void> followRows(long term, String address);

    /** Tells the scripts that copies of saved files arrive on this machine. */
    CompletableFuture<Void> announceStandby();

    /**
     * Follows another machine's list of saved files until the connection ends.
     *
     * @param onList is told of each list that arrives, and whether that one is newer than this machine's
     */
    CompletableFuture<Void> followList(String address, Consumer<Boolean> onList);

    /** The keys of the listed files of which this machine has no copy, or an older one. */
    CompletableFuture<List<String>> lacking();

    /** Returns whether that machine had the file. */
    CompletableFuture<Boolean> fetch(String key, String address);

    /** Grows while files travel. */
    long bytesMoved();

    /** Deletes all copies. */
    CompletableFuture<Void> discard();
}
