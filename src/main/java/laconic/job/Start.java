package laconic.job;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import laconic.actor.rules.Roster;

/** A {@link Term}'s way to its complete experiment: starts the server, waits for the members, and has their scripts start. */
final class Start {
    private static final int ATTEMPTS_MAX = 3;

    /** The list of members may still have a lost one for this time. */
    private static final Duration REMOVAL = Duration.ofSeconds(1);

    /** A script has the time-out of its experiment. This one only bounds a call that has lost its script. */
    private static final Duration SCRIPT = Duration.ofDays(1);

    private final Host<?> host;
    private final Steps steps;
    private final Job job;
    private final ServerPort server;
    private final Terminal terminal;

    /** The most members that have been here, and when the last of them came. */
    private int arrived;

    private long lastArrival;

    Start(Host<?> host, Steps steps, Job job, ServerPort server, Terminal terminal) {
        this.host = host;
        this.steps = steps;
        this.job = job;
        this.server = server;
        this.terminal = terminal;
    }

    CompletableFuture<Void> run(OptionalInt remainingMembers) {
        return steps.call("start its server", job.waits().ofMember(), server.startServer(remainingMembers))
                .thenCompose(started -> attempt(1));
    }

    /** If the member that must answer is lost, the start begins again with the members that are there. */
    private CompletableFuture<Void> attempt(int number) {
        return (server.needsMembers() ? gather() : Steps.done(List.<String>of()))
                .thenCompose(this::complete)
                .thenCompose(isComplete -> {
                    if (isComplete) {
                        return Steps.done();
                    }
                    String loss = "a machine was lost before its script's first answer";
                    if (number == ATTEMPTS_MAX) {
                        throw Failure.shared(Ending.unfinished(loss + ", " + number + " times"));
                    }
                    terminal.notice("warning: " + loss + "; the start begins again");
                    return steps.pause(REMOVAL).thenCompose(removed -> attempt(number + 1));
                });
    }

    private CompletableFuture<Boolean> complete(List<String> members) {
        CompletableFuture<Boolean> answer = steps.call("start a script", SCRIPT, server.completeExperiment(members));
        return steps.until(() -> answer.isDone() || server.startOtherScripts(), SCRIPT)
                .thenCompose(started -> answer);
    }

    /** The members with which the run begins, in the order of their workers. Empty if this machine's script has failed. */
    private CompletableFuture<List<String>> gather() {
        MemberRange range = job.members();
        Duration timeout = job.waits().members();
        arrived = 0;
        return steps.until(() -> isComplete(server.members()) || server.hasScriptFailed(), timeout)
                .thenApply(inTime -> {
                    ServerPort.Members here = server.members();
                    if (areEnough(here)) {
                        return here.names().stream().limit(range.max()).toList();
                    }
                    if (server.hasScriptFailed()) {
                        return List.of();
                    }
                    String reason = "only " + here.names().size() + " of " + range.min() + " members have come within "
                            + timeout.toSeconds() + " s";
                    throw Failure.shared(Ending.unfinished(reason));
                });
    }

    private boolean areEnough(ServerPort.Members here) {
        return here.names().size() >= job.members().min() && here.hasOwn();
    }

    /** Below a range's maximum, the run waits a moment for machines that were started together. */
    private boolean isComplete(ServerPort.Members here) {
        int count = here.names().size();
        if (count > arrived) {
            arrived = count;
            lastArrival = host.now();
            if (count < job.members().min()) {
                terminal.notice(Roster.waiting(job.members().min(), count));
            } else if (count > 1) {
                terminal.notice(count + " members are here; their scripts start");
            }
        }
        boolean isSettled =
                host.now() - lastArrival > job.timeouts().nextMember().toNanos();
        return areEnough(here) && (count >= job.members().max() || isSettled);
    }
}
