package laconic.job.code;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.Attempts;
import laconic.job.AttemptsPort;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.Terminal;
import laconic.job.actor.Calls;
import laconic.job.actor.JobSystem;
import laconic.job.pin.WrittenFiles;
import laconic.job.setup.JoinMembers;
import laconic.job.status.Refusals;
import laconic.job.training.Failures;
import laconic.job.training.Training;
import laconic.network.call.Caller;
import laconic.process.ExitCodes;
import laconic.process.Scripts;
import laconic.process.Timeouts;
import laconic.report.terminal.ProgressLine;
import laconic.store.RunLocks;

/** The {@link AttemptsPort} of a real machine, in the folder where its command was typed. It runs the {@link Attempts} under their actor. */
public final class LocalAttempts implements AttemptsPort, Terminal {

    /** What the command does once it has its code and its packages. */
    @FunctionalInterface
    public interface Attempt {
        /**
         * @param offer empty if the command names its script
         * @param python empty without {@code --install}
         */
        Outcome run(Optional<Offer> offer, Optional<Path> python) throws Exception;
    }

    /**
     * @param extras those of the project, for the installation
     * @param caller empty on a machine that has no other machine to call
     * @param consent throws unless this machine may take the offer
     */
    public record Request(
            Attempts.Code code,
            boolean installs,
            List<String> extras,
            Optional<Caller> caller,
            String machine,
            Consumer<Offer> consent,
            PrintWriter err) {}

    private final Path folder = Path.of("").toAbsolutePath();
    private final Optional<Path> state = JoinMembers.stateFolder();
    private final Request request;
    private final Attempt attempt;
    private final Calls calls;
    private final Consumer<String> notices;
    private final Meter meter;
    private final Optional<Reception> reception;

    private volatile Optional<Offer> offer = Optional.empty();
    private volatile Optional<Path> python = Optional.empty();
    private volatile boolean isReceiving;
    private volatile boolean isInstalling;
    private CompletableFuture<Void> announcement = CompletableFuture.completedFuture(null);

    private LocalAttempts(Request request, Attempt attempt, Calls calls) {
        this.request = request;
        this.attempt = attempt;
        this.calls = calls;
        notices = ProgressLine.notices(false, request.err());
        meter = new Meter(request.err());
        reception = request.caller().map(caller -> new Reception(caller, folder, new Digests(state, meter), notices));
    }

    /** Returns the command's exit code. */
    public static int run(Request request, Attempt attempt) {
        try (JobSystem system = new JobSystem()) {
            LocalAttempts port = new LocalAttempts(request, attempt, system.calls());
            CompletableFuture<Ending> end = new CompletableFuture<>();
            system.<Void>spawn(
                    "attempts",
                    host -> new Attempts(
                            host,
                            request.code(),
                            request.installs(),
                            JoinMembers.waits(),
                            Timeouts.current(),
                            port,
                            end::complete));
            Thread hook = new Thread(port::onSignal, "laconic-signal");
            Runtime.getRuntime().addShutdownHook(hook);
            try {
                return Failures.print(new Failure(system.await(end)), request.err());
            } finally {
                Training.removed(hook);
                port.reception.ifPresent(Reception::close);
            }
        }
    }

    /** A machine that trains has its own words for a signal. */
    private void onSignal() {
        if (isReceiving) {
            meter.end();
            notice("laconic: interrupted; the same command goes on with the rest of the shared files");
        } else if (isInstalling) {
            notice("laconic: interrupted; the same command installs the packages again");
        }
    }

    @Override
    public Terminal terminal() {
        return this;
    }

    @Override
    public void notice(String sentence) {
        notices.accept(sentence);
    }

    @Override
    public void error(Failure failure) {
        Failures.print(failure, request.err());
    }

    @Override
    public CompletableFuture<Answers> ask() {
        return calls.get(reception.orElseThrow()::ask);
    }

    @Override
    public CompletableFuture<Void> review(Source source) {
        return calls.run(() -> {
            long start = source.code().orElseThrow().start();
            if (offer.filter(each -> each.start() == start).isEmpty()) {
                Offer offered = reception.orElseThrow().offerOf(source);
                request.consent().accept(offered);
                offer = Optional.of(offered);
            }
        });
    }

    @Override
    public CompletableFuture<Void> receive(Source source) {
        return calls.run(() -> {
            isReceiving = true;
            WrittenFiles written = WrittenFiles.of(state.orElse(null), folder);
            reception
                    .orElseThrow()
                    .receive(source, offer.orElseThrow(), written.names(), request.code() != Attempts.Code.FOR_REVIEW);
            isReceiving = false;
        });
    }

    @Override
    public long received() {
        return reception.orElseThrow().received();
    }

    @Override
    public long activity() {
        return meter.activity();
    }

    @Override
    public CompletableFuture<Void> install() {
        return calls.run(() -> {
            isInstalling = true;
            Path environments = state.orElseThrow().resolve("environments");
            python = Optional.of(ProjectEnvironment.prepare(
                    folder, environments, Scripts.beside(folder).python(), request.extras(), notices));
            isInstalling = false;
        });
    }

    @Override
    public void announce() {
        if (reception.isPresent() && announcement.isDone()) {
            String work = isInstalling ? "installing its packages" : meter.text();
            announcement = calls.run(() -> reception.get().announce(request.machine(), work));
        }
    }

    @Override
    public CompletableFuture<Void> refuse(String reason) {
        return calls.run(
                () -> request.caller().ifPresent(caller -> Refusals.report(caller, request.machine(), reason)));
    }

    @Override
    public CompletableFuture<Outcome> run() {
        return calls.get(() -> {
            Outcome outcome = attempt.run(offer, python);
            if (outcome.exitCode() != ExitCodes.DONE) {
                release();
            }
            return outcome;
        });
    }

    /** A command that waits for a correction holds no GPU, no run and no files. */
    private void release() {
        ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
        RunLocks.releaseAll();
        reception.ifPresent(Reception::close);
    }
}
