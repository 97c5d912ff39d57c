package laconic.job;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import laconic.actor.rules.Roster;
import laconic.node.event.Count;

/**
 * A {@link Term}'s way to its complete experiment: starts the server, waits for the members, and has their scripts start. A member whose script
 * fails is refused, and leaves. The start then waits for a member in its place, unless enough remain.
 */
final class Start {
    private static final int LOSSES_MAX = 3;

    /** The list of members may still have a lost one for this time. */
    private static final Duration REMOVAL = Duration.ofSeconds(1);

    /** A script has the time-out of its experiment. This one only bounds a call that has lost its script. */
    private static final Duration SCRIPT = Duration.ofDays(1);

    private final Host<?> host;
    private final Steps steps;
    private final Job job;
    private final ServerPort server;
    private final Terminal terminal;
    private final RefusedMachines refused;
    private final Seats seats = new Seats();

    /** By member, the results of {@link ServerPort#startScript} in this attempt. */
    private final Map<String, CompletableFuture<Boolean>> scripts = new HashMap<>();

    private boolean startsOtherScripts;
    private boolean hasLostMember;
    private int losses;

    /** All waits for a replacement share one time-out. So a machine that fails again and again cannot keep the others for ever. */
    private Duration patience;

    /** The most members that have been here, and when the last of them came. */
    private int arrived;

    private long lastArrival;

    Start(Host<?> host, Steps steps, Job job, ServerPort server, Terminal terminal, RefusedMachines refused) {
        this.host = host;
        this.steps = steps;
        this.job = job;
        this.server = server;
        this.terminal = terminal;
        this.refused = refused;
        patience = job.waits().members();
    }

    CompletableFuture<Void> run(OptionalInt remainingMembers) {
        return steps.call("start its server", job.waits().ofMember(), server.startServer(remainingMembers))
                .thenCompose(started -> server.needsMembers() ? gather(patience) : Steps.done(List.<String>of()))
                .thenCompose(this::attempt);
    }

    /** If a member leaves meanwhile, the start begins again. The other members keep their scripts. */
    private CompletableFuture<Void> attempt(List<String> members) {
        return complete(members)
                .thenCompose(isComplete -> isComplete
                        ? Steps.done()
                        : steps.pause(REMOVAL).thenCompose(removed -> replace()).thenCompose(this::attempt));
    }

    private CompletableFuture<List<String>> replace() {
        long since = host.now();
        long announced = server.announcements();
        return gather(patience).whenComplete((members, failure) -> {
            if (server.announcements() == announced) {
                patience = patience.minusNanos(host.now() - since);
            }
        });
    }

    private CompletableFuture<Boolean> complete(List<String> members) {
        int refusals = refused.reports();
        hasLostMember = false;
        startsOtherScripts = server.startsScriptsEarly() && !server.hasScriptFailed();
        scripts.clear();
        members.stream().limit(1).forEach(this::expectAnswerOf);
        CompletableFuture<Boolean> answer = steps.call("start a script", SCRIPT, server.completeExperiment(members));
        return await(answer::isDone, SCRIPT).thenCompose(inTime -> answer).thenCompose(isAnswered -> {
            if (isAnswered) {
                return await(this::isDecided, SCRIPT).thenApply(inTime -> !hasLostMember);
            }
            if (refused.reports() == refusals) {
                onLoss();
            }
            startsOtherScripts = true; // They may all have the same error.
            follow();
            return Steps.done(false);
        });
    }

    /** The script that completes the experiment needs no other start. */
    private void expectAnswerOf(String member) {
        scripts.put(member, Steps.done(true));
    }

    private boolean isDecided() {
        return hasLostMember || scripts.values().stream().allMatch(CompletableFuture::isDone);
    }

    private void onLoss() {
        String loss = "a machine was lost before its script's first answer";
        if (++losses == LOSSES_MAX) {
            throw Failure.shared(Ending.unfinished(loss + ", " + losses + " times"));
        }
        terminal.notice("warning: " + loss + "; the start begins again");
    }

    /** Seats a member that has come, and starts its script at once. So its user soon learns whether the set-up is mended. */
    private void follow() {
        ServerPort.Members here = server.members();
        if (seats.members().isEmpty() && startsOtherScripts && areEnough(here)) {
            seats.settle(here.names(), job.members().max());
            expectAnswerOf(seats.members().getFirst());
        }
        hasLostMember |= !here.names().containsAll(seats.members())
                || scripts.values().stream().anyMatch(script -> !script.getNow(true));
        scripts.keySet().retainAll(here.names());
        if (here.hasOwn()) {
            seats.refill(here.names());
        }
        List<String> seated = seats.members();
        for (int seat = 0; seat < seated.size() && startsOtherScripts; seat++) {
            String member = seated.get(seat);
            if (here.names().contains(member) && !scripts.containsKey(member)) {
                scripts.put(member, steps.watch(server.startScript(member, seat)));
            }
        }
    }

    /** Follows the members until the condition holds. */
    private CompletableFuture<Boolean> await(BooleanSupplier condition, Duration timeout) {
        return steps.until(
                () -> {
                    follow();
                    return condition.getAsBoolean();
                },
                timeout);
    }

    /** The members with which the run begins, in the order of their workers. Empty if this machine's script has failed. */
    private CompletableFuture<List<String>> gather(Duration timeout) {
        MemberRange range = job.members();
        arrived = 0;
        return awaitMembers(timeout).thenApply(waited -> {
            ServerPort.Members here = server.members();
            if (areEnough(here)) {
                seats.settle(here.names(), range.max());
                return seats.members();
            }
            if (server.hasScriptFailed()) {
                return List.of();
            }
            String reason = "only " + here.names().size() + " of " + Count.of(range.min(), "machine") + " came within "
                    + job.waits().members().toSeconds() + " s";
            throw Failure.shared(Ending.unfinished(reason));
        });
    }

    /** The time begins anew at each word of a machine that receives its files, or installs its packages. */
    private CompletableFuture<Void> awaitMembers(Duration timeout) {
        long announced = server.announcements();
        BooleanSupplier isOver = () -> isComplete(server.members()) || server.hasScriptFailed();
        return await(() -> isOver.getAsBoolean() || server.announcements() != announced, timeout)
                .thenCompose(inTime -> inTime && !isOver.getAsBoolean()
                        ? awaitMembers(job.waits().members())
                        : Steps.done());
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
                terminal.notice(count + " machines are here; their scripts start");
            }
        }
        boolean isSettled =
                host.now() - lastArrival > job.timeouts().nextMember().toNanos();
        return areEnough(here) && (count >= job.members().max() || isSettled);
    }
}
