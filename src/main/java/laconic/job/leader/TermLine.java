package laconic.job.leader;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.actor.member.FormerMembers;
import laconic.job.Term;
import laconic.job.mirror.RowCopies;
import laconic.job.resume.JoinState;
import laconic.job.resume.StoredServer;
import laconic.job.status.LogSender;
import laconic.job.status.ModelTransfer;
import laconic.network.auth.Pass;
import laconic.network.call.RunCall;
import laconic.report.terminal.WorkLine;
import laconic.script.message.StepModel;
import laconic.store.RunHead;
import laconic.store.RunLog;

/** The way from the server's own threads to its {@link Term}. The hub and the owner's connections wait here for the term's answers. */
final class TermLine implements JoinServer.Votes, RunCall.Service {
    /** A command that reads nothing more delays the term's end no longer. */
    private static final long LAST_BYTES_SECONDS = 5;

    private static final Object LATER = new Object();

    private final Seat seat;
    private final Consumer<Term.Event> term;

    /** Completes with false when the term answers no more. */
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    private final Set<CompletableFuture<Boolean>> questions = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<JoinState> directory = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Each completes when a command has its last bytes. */
    private final Set<CompletableFuture<Void>> answers = ConcurrentHashMap.newKeySet();

    /** Empty until the server has started. */
    private volatile Optional<ServerScripts> scripts = Optional.empty();

    private volatile boolean hasSuccessor;
    private volatile String command;

    TermLine(Seat seat, Consumer<Term.Event> term) {
        this.seat = seat;
        this.term = term;
    }

    /** @param ofRun as in {@link StoredServer}. This machine's own command may differ from it, as with {@code --allow-different} */
    void open(JoinState state, String ofRun) {
        command = ofRun;
        directory.complete(state);
    }

    void onScripts(ServerScripts ofRun) {
        scripts = Optional.of(ofRun);
    }

    /** Refuses all questions from now on. */
    void close() {
        end.complete(false);
        closed.countDown();
        questions.forEach(each -> each.complete(false));
    }

    /** As {@link #close}, but the run goes on under another leader. */
    void abandon() {
        hasSuccessor = true;
        close();
    }

    boolean isClosed() {
        return end.isDone();
    }

    /** Completes when {@code laconic stop} has its answer, and {@code laconic logs} its last lines. */
    CompletableFuture<Void> answered() {
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, LAST_BYTES_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void commit(RunHead head, RunLog.Recovered state, boolean isMovable) {
        if (seat.invitation().isEmpty()) {
            return;
        }
        StoredServer server = new StoredServer(
                seat.setup().join().asked().members().toString(),
                command,
                new FormerMembers(directory.join().server()).read(),
                StoredServer.Head.of(head),
                StoredServer.Hub.of(state, isMovable));
        try {
            byte[] sealed = server.sealed(seat.invitation().get());
            require(ask(answer -> new Term.Stored(sealed, answer)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void confirm() {
        require(leads());
    }

    /** Asks the voters. After a pause, a leader may miss its own server before it hears of its successor. */
    boolean leads() {
        return ask(Term.Confirm::new);
    }

    private boolean ask(Function<CompletableFuture<Boolean>, Term.Event> question) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        questions.add(answer);
        try {
            if (end.isDone()) {
                return false;
            }
            term.accept(question.apply(answer));
            return answer.join();
        } finally {
            questions.remove(answer);
        }
    }

    private static void require(boolean leads) {
        if (!leads) {
            throw new UncheckedIOException(new IOException("this machine no longer leads"));
        }
    }

    @Override
    public void onReachable(boolean lacksFirstWorker) {
        seat.duty().ifPresent(duty -> duty.standInForFirstRank(lacksFirstWorker && !end.isDone()));
        term.accept(new Term.Reachable(lacksFirstWorker));
    }

    @Override
    public void answer(RunCall call, DataInputStream in, DataOutputStream out)
            throws IOException, InterruptedException {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        answers.add(answered);
        try {
            if (!directory.isDone() || end.isDone()) {
                throw new IOException("the leader is not ready");
            }
            Path folder = directory.join().folder().path();
            switch (call) {
                case MIRROR -> RowCopies.serve(folder, in, out, () -> !end.isDone());
                case STOP -> stop(in.readBoolean(), out);
                case REMOVE -> remove(in.readUTF(), out);
                case LOG, OUTPUT -> LogSender.serve(call, in, out, folder, closed, () -> hasSuccessor);
                case MODEL -> sendModel(out);
                case STATUS, PAGE, CODE, REFUSAL -> throw new IllegalArgumentException("the machine answers " + call);
            }
            out.flush();
        } finally {
            answers.remove(answered);
            answered.complete(null);
        }
    }

    private void sendModel(DataOutputStream out) throws IOException, InterruptedException {
        Optional<CompletableFuture<StepModel>> model = scripts.flatMap(ServerScripts::currentModel);
        if (model.isPresent()) {
            ModelTransfer.send(model.get(), end::isDone, out);
        } else {
            ModelTransfer.refuse(
                    "the run has no training loop or trainer that has begun; laconic status shows what it waits for",
                    out);
        }
    }

    private void remove(String name, DataOutputStream out) throws IOException {
        out.writeBoolean(Pass.isName(name) && ask(isStored -> new Term.RemovalRequested(name, isStored)));
    }

    private void stop(boolean isForced, DataOutputStream out) throws IOException, InterruptedException {
        CompletableFuture<Term.Stopped> stopped = new CompletableFuture<>();
        term.accept(new Term.StopRequested(isForced, stopped));
        try {
            CompletableFuture<Object> over = CompletableFuture.anyOf(stopped, end);
            while (over.copy().completeOnTimeout(LATER, 1, TimeUnit.SECONDS).get() == LATER) {
                out.writeBoolean(false);
                out.writeUTF(WorkLine.current().orElse(""));
                out.flush();
            }
            if (!stopped.isDone()) {
                throw new IOException("the leader has ended");
            }
            Term.Stopped answer = stopped.get();
            out.writeBoolean(true);
            out.writeUTF(answer.sentence());
            out.writeUTF(answer.result().name());
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        }
    }
}
