package laconic.job;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import laconic.job.AttemptsPort.Source;
import laconic.process.Timeouts;

/**
 * The life of a command that must first receive its code, or install its packages. An <b>attempt</b> is one {@link Machine} with one version of
 * the code. After a stop or an error the command waits for a correction, which begins the next attempt.
 */
public final class Attempts implements StateMachine<Void> {

    /** Where a command's code comes from. */
    public enum Code {
        /** The command names its script. */
        OWN,
        /** From the run, with {@code --accept-code}. */
        SHARED,
        /** From the run if that shares any. Otherwise the command means the built-in experiment. */
        SHARED_IF_ANY,
        /** From the run, and only once, as for {@code laconic fetch}. */
        FOR_REVIEW
    }

    enum Phase implements Phases.Phase<Phase> {
        /** For a machine that shares the code. */
        SEARCHING,
        /** It gets the list of files, and its user's consent. */
        REVIEWING,
        RECEIVING,
        INSTALLING,
        /** A {@link Machine} runs. */
        RUNNING,
        AWAITING_CORRECTION,
        /** It tells the run why it will not come. */
        REFUSING,
        ENDED;

        @Override
        public Set<Phase> next() {
            return switch (this) {
                case SEARCHING -> Set.of(REVIEWING, INSTALLING, RUNNING, REFUSING, ENDED);
                case REVIEWING -> Set.of(RECEIVING, SEARCHING, REFUSING, ENDED);
                case RECEIVING -> Set.of(INSTALLING, RUNNING, SEARCHING, REFUSING, ENDED);
                case INSTALLING -> Set.of(RUNNING, REFUSING, ENDED);
                case RUNNING -> Set.of(AWAITING_CORRECTION, REFUSING, ENDED);
                case AWAITING_CORRECTION -> Set.of(REVIEWING, ENDED);
                case REFUSING -> Set.of(ENDED);
                case ENDED -> Set.of();
            };
        }
    }

    /** How long the user may think about the question for consent. */
    public static final Duration CONSENT = Duration.ofMinutes(10);

    /** The gigabytes of PyTorch take hours on a slow link. The installer has a shorter limit of its own. */
    private static final Duration INSTALLATION = Duration.ofDays(1);

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration ANNOUNCEMENTS = Duration.ofSeconds(5);

    /** The leader's code is the run's. Without a leader, the command that a user has typed has the newest code. */
    private static final Comparator<Source> BEST_LAST = Comparator.<Source, Boolean>comparing(
                    each -> each.code().isPresent())
            .thenComparing(Source::leads)
            .thenComparing(Attempts::isOrigin);

    private final Host<Void> host;
    private final Phases<Phase> phases;
    private final Code code;
    private final boolean installs;
    private final Job.Waits waits;
    private final Duration reply;
    private final AttemptsPort port;
    private final Terminal terminal;
    private final Consumer<Ending> exit;

    /** Empty until code has arrived. */
    private Optional<CodeVersion> version = Optional.empty();

    /** When the search began, or when bytes have last arrived. */
    private long advanced;

    /** The last reason for which a reception broke off without a new byte. */
    private String obstacle = "";

    /** @param exit gets the command's exit code, with a reason that its user has not read yet */
    public Attempts(
            Host<Void> host,
            Code code,
            boolean installs,
            Job.Waits waits,
            Timeouts timeouts,
            AttemptsPort port,
            Consumer<Ending> exit) {
        this.host = host;
        this.code = code;
        this.installs = installs;
        this.waits = waits;
        reply = timeouts.reply();
        this.port = port;
        this.exit = exit;
        phases = new Phases<>(host, Phase.SEARCHING);
        terminal = port.terminal();
    }

    @Override
    public void start() {
        advanced = host.now();
        if (code == Code.OWN) {
            install();
        } else {
            search(phases.steps());
        }
    }

    @Override
    public void on(Void event) {}

    private static boolean isOrigin(Source source) {
        return source.code().filter(CodeVersion::isOrigin).isPresent();
    }

    private void search(Steps steps) {
        boolean needsCode = code != Code.SHARED_IF_ANY || !obstacle.isEmpty();
        Predicate<Source> isWanted = each -> each.code().isPresent() || each.leads() || !needsCode;
        boolean isImpatient = code == Code.FOR_REVIEW && obstacle.isEmpty(); // Its user means a run that is there.
        steps.then(
                find(isWanted, advanced, isImpatient ? reply : waits.join(), sentence -> sentence + "; retrying"),
                source -> {
                    if (source.code().isPresent()) {
                        review(source);
                    } else if (needsCode) {
                        end(
                                Ending.badInput(
                                        "the machine at " + source.address()
                                                + " shares no code; add --share-code there, before the script's name, and copy the line that it then prints"));
                    } else {
                        install();
                    }
                },
                failure -> end(failure.ending()));
    }

    /**
     * Asks until the best answer is a wanted one.
     *
     * @param explanation makes a notice from the first obstacle; null once the user has read one
     */
    private CompletableFuture<Source> find(
            Predicate<Source> isWanted, long since, Duration timeout, UnaryOperator<String> explanation) {
        Steps steps = phases.steps();
        return steps.watch(port.ask())
                .thenCompose(
                        answers -> { // Each call has its own time-outs.
                            Optional<Source> best =
                                    answers.sources().stream().max(BEST_LAST).filter(isWanted);
                            if (best.isPresent()) {
                                return Steps.done(best.get());
                            }
                            if (host.now() - since > timeout.toNanos()) {
                                throw new Failure(
                                        Ending.unfinished(lack(answers, " within " + timeout.toSeconds() + " s")));
                            }
                            if (explanation != null) {
                                terminal.notice(explanation.apply(lack(answers, " yet")));
                            }
                            return steps.pause(RETRY).thenCompose(paused -> find(isWanted, since, timeout, null));
                        });
    }

    private static String lack(AttemptsPort.Answers answers, String duration) {
        return answers.sources().isEmpty()
                ? answers.silence().apply(duration)
                : "no machine has shared new code" + duration + " (one needs --share-code)";
    }

    private void review(Source source) {
        Steps steps = phases.enter(Phase.REVIEWING);
        long before = port.received();
        steps.then(
                steps.transfer(
                        "get the list of files", CONSENT.plus(waits.join()), port::activity, port.review(source)),
                reviewed -> receive(source),
                failure -> onBroken(source, failure, before));
    }

    private void receive(Source source) {
        Steps steps = enterAnnounced(Phase.RECEIVING);
        long before = port.received();
        steps.then(
                steps.transfer("receive the shared files", CONSENT, port::activity, port.receive(source)),
                received -> {
                    version = source.code();
                    obstacle = "";
                    install();
                },
                failure -> onBroken(source, failure, before));
    }

    /** The run waits for a machine that receives or installs, however long that takes. */
    private Steps enterAnnounced(Phase next) {
        Steps steps = phases.enter(next);
        if (code != Code.FOR_REVIEW) {
            steps.every(ANNOUNCEMENTS, port::announce);
        }
        return steps;
    }

    /** A reception goes on, from any machine with the code, for as long as bytes arrive. */
    private void onBroken(Source source, Failure failure, long receivedBefore) {
        if (!(failure instanceof AttemptsPort.Interrupted)) {
            refuse(failure);
            return;
        }
        String reason = "the shared files have not all arrived from " + source.address() + ": " + failure.getMessage();
        boolean hasAdvanced = port.received() != receivedBefore;
        advanced = hasAdvanced || obstacle.isEmpty() ? host.now() : advanced;
        if (host.now() - advanced > waits.join().toNanos()) {
            end(Ending.unfinished(reason + "; the same command goes on with the rest"));
            return;
        }
        if (hasAdvanced || !reason.equals(obstacle)) {
            terminal.notice(reason + "; retrying, and keeping what has arrived");
        }
        obstacle = reason;
        Steps steps = phases.enter(Phase.SEARCHING);
        steps.supervise(steps.pause(RETRY).thenRun(() -> search(steps)));
    }

    private void install() {
        if (!installs) {
            run();
            return;
        }
        Steps steps = enterAnnounced(Phase.INSTALLING);
        steps.then(steps.call("install its packages", INSTALLATION, port.install()), installed -> run(), this::refuse);
    }

    private void run() {
        Steps steps = phases.enter(Phase.RUNNING);
        steps.then(
                steps.watch(port.run()),
                outcome -> {
                    Ending ending = Ending.ofRun(outcome.exitCode(), "").withoutReason();
                    if (outcome.isFinished() || outcome.wasSignalled() || version.isEmpty()) {
                        end(ending);
                    } else {
                        awaitCorrection(ending);
                    }
                },
                this::refuse);
    }

    /** Ends as the last attempt has, if the run goes on without this machine, or if nobody types its command again. */
    private void awaitCorrection(Ending last) {
        Steps steps = phases.enter(Phase.AWAITING_CORRECTION);
        String waiting = "waiting up to " + waits.server().toSeconds()
                + " s (LACONIC_SERVER_TIMEOUT) until the command with --share-code is typed again; Ctrl-C ends the wait";
        steps.then(
                find(this::decidesWait, host.now(), waits.server(), sentence -> waiting),
                source -> {
                    if (hasThisCode(source)) {
                        terminal.notice(
                                "the run trains without this machine; when the cause is mended, this command joins it again");
                        end(last);
                    } else {
                        review(source);
                    }
                },
                failure -> {
                    terminal.notice("the command with --share-code was not typed again: " + failure.getMessage());
                    end(last);
                });
    }

    /** A run that does not train yet may need this machine, so its user may yet add a forgotten file. And a standby may have missed a correction. */
    private boolean decidesWait(Source source) {
        if (source.code().isEmpty() || source.isStarting() && hasThisCode(source)) {
            return false;
        }
        return source.leads()
                || isOrigin(source)
                || source.code().get().start() > version.orElseThrow().start();
    }

    private boolean hasThisCode(Source source) {
        return source.code().map(CodeVersion::start).equals(version.map(CodeVersion::start));
    }

    private void refuse(Failure failure) {
        terminal.error(failure);
        Ending ending = failure.ending().withoutReason();
        if (code == Code.FOR_REVIEW) {
            end(ending);
        } else {
            Steps steps = phases.enter(Phase.REFUSING);
            steps.supervise(steps.watch(port.refuse(failure.getMessage())).thenRun(() -> end(ending)));
        }
    }

    private void end(Ending why) {
        phases.enter(Phase.ENDED);
        exit.accept(why);
        host.stop();
    }
}
