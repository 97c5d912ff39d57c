package laconic.job;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import laconic.job.election.Role;
import laconic.job.election.Standing;

/**
 * Keeps what this machine needs for a takeover. With the leader's rows, a successor's report shows the whole run. The machines that may lead
 * also follow each other's lists of saved files. So each gets the files after it has been away, and whichever machine has written them.
 */
final class Mirror implements StateMachine<Mirror.Event> {

    sealed interface Event {}

    record Observed(Standing standing) implements Event {}

    /** The run has finished. */
    record Discard(CompletableFuture<Void> answer) implements Event {}

    private record Listed(String address, boolean isNewer) implements Event {}

    /** A leader that is about to go gives its standbys this time for its newest rows. */
    static final Duration LAST_PASS = Duration.ofMillis(500);

    private static final Duration RETRY = Duration.ofMillis(500);

    /** A shorter transfer needs no pause. */
    private static final Duration QUICK = Duration.ofSeconds(2);

    private final Host<Event> host;
    private final Steps steps;
    private final Job job;
    private final MirrorPort port;
    private final boolean hasKeeper;

    /** The machines that answer. The one that has brought the newest list comes first. */
    private final List<String> sources = new ArrayList<>();

    /** This machine may lose its address, and get another. */
    private String ownAddress = "";

    private long followedTerm;
    private boolean followsLists;
    private boolean isFetching;
    private boolean hasNewList;

    Mirror(Host<Event> host, Job job, MirrorPort port, boolean hasKeeper) {
        this.host = host;
        this.job = job;
        this.port = port;
        this.hasKeeper = hasKeeper;
        steps = new Steps(host);
    }

    /** With this pause in nanoseconds, copies and backups share a machine's link for a twentieth of the time. */
    static long pauseAfter(long transferNanos) {
        return 19 * transferNanos;
    }

    @Override
    public void start() {}

    @Override
    public void on(Event event) {
        switch (event) {
            case Observed observed -> onStanding(observed.standing());
            case Listed listed -> onList(listed.address(), listed.isNewer());
            case Discard request -> {
                steps.cancel();
                Steps last = new Steps(host);
                last.then(
                        last.call("delete its copies", job.timeouts().disk(), port.discard()),
                        request.answer()::complete,
                        failure -> request.answer().complete(null));
            }
        }
    }

    /** Under a leader that trains nothing, every machine may send the keeper a backup, and that has the rows. */
    private void onStanding(Standing standing) {
        boolean needsRows = standing.role() == Role.STANDBY
                || hasKeeper && standing.role() == Role.FOLLOWER && !FileDuty.isWithLeader(standing);
        boolean hasRows = standing.hearsLeader()
                && RunCopy.of(standing.entry()).hasBegun()
                && standing.entry().isMovable();
        if (needsRows && hasRows && standing.term() != followedTerm) {
            followedTerm = standing.term();
            followRows(followedTerm, job.addresses().get(standing.leaderPlace()));
        } else if (standing.role() == Role.LEADER) {
            followedTerm = standing.term();
        }
        ownAddress =
                standing.self().hasPlace() ? job.addresses().get(standing.self().place()) : "";
        if (!followsLists && standing.self().mayLead() && job.trains()) {
            followsLists = true;
            steps.call("write to its state folder", job.timeouts().disk(), port.announceStandby());
            job.addresses().forEach(this::followList);
        }
    }

    private void followRows(long term, String address) {
        if (term == followedTerm) {
            repeat(port.followRows(term, address), () -> {}, () -> followRows(term, address));
        }
    }

    private void followList(String address) {
        repeat(
                address.equals(ownAddress)
                        ? Steps.done()
                        : port.followList(address, isNewer -> host.tell(new Listed(address, isNewer))),
                () -> sources.remove(address),
                () -> followList(address));
    }

    /** A connection has its own time-out, and may end in any way. */
    private void repeat(CompletableFuture<Void> connection, Runnable atEnd, Runnable again) {
        steps.supervise(steps.watch(connection)
                .exceptionally(lost -> null)
                .thenRun(atEnd)
                .thenCompose(ended -> steps.pause(RETRY))
                .thenRun(again));
    }

    private void onList(String address, boolean isNewer) {
        if (isNewer) {
            sources.remove(address);
        }
        if (!sources.contains(address)) {
            sources.add(isNewer ? 0 : sources.size(), address);
        }
        hasNewList = true;
        fetchLacking();
    }

    /** A file that no machine has is tried again. The script names such files when it gets the duty. */
    private void fetchLacking() {
        if (isFetching || !hasNewList) {
            return;
        }
        isFetching = true;
        hasNewList = false;
        steps.supervise(call(port.lacking())
                .thenCompose(keys -> fetchAll(keys, 0))
                .exceptionally(failure -> {
                    hasNewList = true;
                    return 0L;
                })
                .thenCompose(nanos -> nanos > QUICK.toNanos()
                        ? steps.pause(Duration.ofNanos(pauseAfter(nanos)))
                        : hasNewList ? steps.pause(RETRY) : Steps.done())
                .thenRun(() -> {
                    isFetching = false;
                    fetchLacking();
                }));
    }

    /** Returns the nanoseconds of all transfers that have succeeded. */
    private CompletableFuture<Long> fetchAll(List<String> keys, long nanos) {
        return keys.isEmpty()
                ? Steps.done(nanos)
                : fetch(keys.get(0), List.copyOf(sources))
                        .thenCompose(more -> steps.watch(fetchAll(keys.subList(1, keys.size()), nanos + more)));
    }

    private CompletableFuture<Long> fetch(String key, List<String> addresses) {
        if (addresses.isEmpty()) {
            hasNewList = true;
            return Steps.done(0L);
        }
        long began = host.now();
        return call(port.fetch(key, addresses.get(0)))
                .exceptionally(failure -> false)
                .thenCompose(hasArrived -> hasArrived
                        ? Steps.done(host.now() - began)
                        : fetch(key, addresses.subList(1, addresses.size())));
    }

    private <T> CompletableFuture<T> call(CompletableFuture<T> work) {
        return steps.transfer("copy a saved file", job.timeouts().checkpoint(), port::bytesMoved, work);
    }
}
