package laconic.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import laconic.job.AttemptsPort.Source;
import laconic.process.Timeouts;
import org.junit.jupiter.api.Test;

/** The decisions that the search of whole jobs does not meet. */
class AttemptsTest {

    private static final Duration WAIT = Duration.ofMinutes(10);
    private static final Duration MOMENT = Duration.ofSeconds(3);

    private final ManualHost<Void> host = new ManualHost<>();
    private final List<String> calls = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    private final CompletableFuture<Ending> exit = new CompletableFuture<>();

    private List<Source> sources = List.of(leader(1, false));
    private Supplier<CompletableFuture<Void>> reception = Steps::done;
    private CompletableFuture<Void> installation = Steps.done();
    private CompletableFuture<AttemptsPort.Outcome> machine;
    private long received;

    private static Source leader(long start, boolean isStarting) {
        return new Source("a:1", Optional.of(new CodeVersion("hash" + start, start, true)), true, isStarting);
    }

    private void start(Attempts.Code code) {
        host.start(new Attempts(
                host, code, true, new Job.Waits(WAIT, WAIT, WAIT), Timeouts.current(), new Port(), exit::complete));
    }

    private void endMachine(int exitCode, boolean wasSignalled) {
        machine.complete(new AttemptsPort.Outcome(exitCode, exitCode == 0, wasSignalled));
        host.pass(MOMENT);
    }

    @Test
    void aRefusedMachineWaitsWhileTheRunDoesNotTrain() {
        sources = List.of(leader(1, true));
        start(Attempts.Code.SHARED);
        endMachine(2, false);
        sources = List.of();
        host.pass(MOMENT);
        sources = List.of(leader(2, true));
        host.pass(MOMENT);

        assertThat(calls).containsExactly("receive 1", "install", "run", "receive 2", "install", "run");
        assertThat(exit).isNotDone();
    }

    @Test
    void itEndsWithItsOwnCodeWhenTheRunTrainsWithoutIt() {
        sources = List.of(leader(1, true));
        start(Attempts.Code.SHARED);
        endMachine(2, false);
        sources = List.of(leader(1, false));
        host.pass(MOMENT);

        assertThat(exit.getNow(null).exitCode()).isEqualTo(2);
        assertThat(lines).last().asString().startsWith("the run trains without this machine");
    }

    @Test
    void aSignalledMachineAwaitsNoCorrection() {
        start(Attempts.Code.SHARED);
        endMachine(3, true);

        assertThat(exit).isDone();
        assertThat(lines).isEmpty();
    }

    @Test
    void aReceptionLastsAsLongAsBytesArriveAndNoLonger() {
        Supplier<CompletableFuture<Void>> broken =
                () -> CompletableFuture.failedFuture(new AttemptsPort.Interrupted("reset"));
        reception = () -> {
            received++;
            return broken.get();
        };
        start(Attempts.Code.SHARED);
        host.pass(WAIT.multipliedBy(3));
        assertThat(exit).isNotDone();

        reception = broken;
        host.pass(WAIT.plus(MOMENT));
        assertThat(exit.getNow(null).reason()).endsWith("reset; the same command goes on with the rest");
        assertThat(calls).doesNotContain("install", "run");
    }

    @Test
    void aFinishedRunWithAnIncompleteModelAwaitsNoCorrection() {
        start(Attempts.Code.SHARED);
        machine.complete(new AttemptsPort.Outcome(1, true, false));
        host.pass(MOMENT);

        assertThat(exit.getNow(null).exitCode()).isEqualTo(1);
    }

    @Test
    void theRunHearsOfALongInstallationAndOfItsFailure() {
        installation = new CompletableFuture<>();
        start(Attempts.Code.OWN);
        host.pass(Duration.ofSeconds(11));
        installation.completeExceptionally(new Failure(Ending.badInput("no such package")));
        host.pass(WAIT);

        assertThat(calls).containsExactly("install", "announce", "announce", "refuse no such package");
        assertThat(exit.getNow(null).exitCode()).isEqualTo(2);
    }

    @Test
    void aRunWithoutSharedCodeSuitsOnlyACommandThatAsksForNone() {
        sources = List.of(new Source("a:1", Optional.empty(), true, false));
        start(Attempts.Code.SHARED_IF_ANY);
        assertThat(calls).containsExactly("install", "run");

        start(Attempts.Code.SHARED);
        assertThat(exit.getNow(null).reason()).contains("shares no code");
    }

    private final class Port implements AttemptsPort {
        @Override
        public Terminal terminal() {
            return Jobs.terminal(lines::add);
        }

        @Override
        public CompletableFuture<Answers> ask() {
            return Steps.done(new Answers(sources, duration -> "no answer" + duration));
        }

        @Override
        public CompletableFuture<Void> review(Source source) {
            return Steps.done();
        }

        @Override
        public CompletableFuture<Void> receive(Source source) {
            calls.add("receive " + source.code().orElseThrow().start());
            return reception.get();
        }

        @Override
        public long received() {
            return received;
        }

        @Override
        public long activity() {
            return received;
        }

        @Override
        public CompletableFuture<Void> install() {
            calls.add("install");
            return installation;
        }

        @Override
        public void announce() {
            calls.add("announce");
        }

        @Override
        public CompletableFuture<Void> refuse(String reason) {
            calls.add("refuse " + reason);
            return Steps.done();
        }

        @Override
        public CompletableFuture<Outcome> run() {
            calls.add("run");
            machine = new CompletableFuture<>();
            return machine;
        }
    }
}
