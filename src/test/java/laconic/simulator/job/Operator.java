package laconic.simulator.job;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import laconic.job.Ending;
import laconic.job.Job;
import laconic.job.RunCopy;
import laconic.job.Term;
import laconic.process.ExitCodes;
import laconic.process.Timeouts;

/**
 * The user or scheduler of a job, who types the commands again and follows their advice. It checks the fourth invariant: every command ends.
 * When the faults are over and all commands have ended, one more start of all commands must finish the run.
 */
final class Operator {

    /** No chain of time-outs is as long. */
    private static final long LIMIT = 3600 * Clock.SECOND;

    private static final String REINSTALL = "helm uninstall";

    private final World world;
    private final Dice dice;
    private final Story story;
    private boolean isQuiet;
    private boolean isLastAttempt;
    private boolean isOver;

    /** The answer to the last {@code laconic stop}, or else what a command has said; empty once it is followed. */
    private String advice = "";

    private boolean continuesAtOnce;

    Operator(World world) {
        this.world = world;
        dice = world.fate;
        story = world.story;
    }

    boolean isOver() {
        return isOver;
    }

    private boolean isFinished() {
        return story.episodes().contains(Episode.FINISH)
                || world.keeper.isFinished()
                || world.computers.stream()
                        .anyMatch(each ->
                                RunCopy.of(each.files.promise.entry()).state().isOver());
    }

    void startAll() {
        world.computers.forEach(each -> world.clock.after(dice.seconds(0, 3), () -> each.start(this::onExit)));
    }

    /** A fixed leader's command would begin another run after the end. */
    void restart(Computer computer, long nanos) {
        world.clock.after(nanos, () -> {
            if (!isQuiet && !(isFinished() && world.shape.hasFixedLeader())) {
                computer.start(this::onExit);
            }
        });
    }

    private void onExit(Command command, Ending ending) {
        if (ending.exitCode() == ExitCodes.DONE) {
            checkSuccess(command);
            return;
        }
        if (advice.isEmpty() && (ending.reason() + command.lastError).contains(REINSTALL) && world.keeper.isStopped()) {
            advice = REINSTALL;
        }
        if (continuesAtOnce && world.commands().isEmpty() && !isQuiet && !isFinished()) {
            followAdvice();
        } else if (!continuesAtOnce && dice.random().nextInt(world.shape.isInPods() ? 8 : 2) > 0) {
            restart(command.computer, dice.seconds(1, 20));
        }
    }

    private void checkSuccess(Command command) {
        story.require(
                story.episodes().contains(Episode.RESULT), command + " ends with 0, although the run has no result");
        if (command.hasKeeper()) {
            boolean hasResult = command.server != null && command.server.hasResult();
            story.require(
                    !hasResult || world.keeper.isFinished(),
                    command + " ends with 0, although the keeper lacks the result");
            story.require(
                    !command.files.owesFiles || world.keeper.files.contains(command.files.identity),
                    command + " ends with 0, although the keeper lacks its files");
        }
    }

    /** {@code laconic stop}. */
    void stop() {
        story.tell("user", Episode.STOP_REQUEST, "");
        stop(world.now() + Timeouts.current().reply().toNanos());
    }

    private void stop(long deadline) {
        if (world.now() > deadline || isQuiet) {
            return;
        }
        Runnable retry = () -> world.clock.after(Clock.SECOND, () -> stop(deadline));
        int place = dice.random().nextInt(world.shape.addresses());
        world.network
                .resolve(place)
                .flatMap(Command::serving)
                .ifPresentOrElse(
                        leader -> {
                            CompletableFuture<Term.Stopped> answer = new CompletableFuture<>();
                            advice = "";
                            leader.term.accept(new Term.StopRequested(false, answer));
                            answer.whenComplete((stopped, refusal) -> Optional.ofNullable(stopped)
                                    .ifPresentOrElse(each -> onStopped(leader, each), retry));
                        },
                        retry);
    }

    private void onStopped(Server leader, Term.Stopped answer) {
        if (answer.result() == Term.Stopped.Result.REFUSED) {
            story.tell("user", Episode.REFUSED_STOP, answer.sentence());
            return;
        }
        story.tell("user", Episode.STOP, answer.toString());
        if (answer.sentence().contains(REINSTALL) || answer.sentence().contains(Job.CONTINUATION)) {
            advice = answer.sentence();
            continuesAtOnce = dice.oneIn(2);
            if (answer.result() == Term.Stopped.Result.STOPPED) {
                world.progress.onSafeStop(leader);
            }
        }
    }

    /** A site's user keeps the state folder, as the stop has said. */
    private void followAdvice() {
        if (advice.contains(REINSTALL)) {
            story.tell("user", Episode.REINSTALL, "");
            world.keeper.reinstall();
            for (Computer each : world.computers) {
                Map<Long, WorkerCheckpoint> checkpoints = each.files.checkpoints;
                each.replaceDisks();
                each.files.checkpoints.putAll(world.shape.hasOwnData() ? checkpoints : Map.of());
            }
        } else if (!advice.isEmpty()) {
            story.tell("user", Episode.ADVICE_FOLLOWED, "");
        }
        advice = "";
        continuesAtOnce = false;
        startAll();
    }

    /** The faults are over. The commands that are missing start, but may come too late for the others. */
    void onQuiet() {
        isQuiet = true;
        story.tell("user", "the faults are over");
        if (!isFinished()) {
            startAll();
        }
        awaitEnd(world.now() + LIMIT);
    }

    private void awaitEnd(long deadline) {
        world.clock.after(4 * Clock.SECOND, () -> {
            if (!world.busyComputers().isEmpty()) {
                story.require(world.now() < deadline, "the commands of " + world.busyComputers() + " do not end");
                awaitEnd(deadline);
            } else if (isFinished()) {
                isOver = true;
            } else if (world.progress.areAllCheckpointsLost()) {
                story.tell("user", Episode.ALL_CHECKPOINTS_LOST, "");
                isOver = true;
            } else {
                story.require(
                        !isLastAttempt, "the commands do not continue the run, although the user has done as they say");
                isLastAttempt = true;
                followAdvice();
                awaitEnd(world.now() + LIMIT);
            }
        });
    }
}
