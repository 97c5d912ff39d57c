package laconic.job.leader;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.actor.member.FormerMembers;
import laconic.job.Term;
import laconic.job.mirror.RowCopies;
import laconic.job.resume.JoinState;
import laconic.job.resume.StoredServer;
import laconic.network.call.OwnerCall;
import laconic.store.RunHead;
import laconic.store.RunLog;

/** The way from the server's own threads to its {@link Term}. The hub and the owner's connections wait here for the term's answers. */
final class TermLine implements JoinServer.Votes, OwnerCall.Service {
    private final Seat seat;
    private final Consumer<Term.Event> term;

    /** Completes with false when the term answers no more. */
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    private final Set<CompletableFuture<Boolean>> questions = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<JoinState> directory = new CompletableFuture<>();
    private volatile CompletableFuture<Void> stopAnswered = CompletableFuture.completedFuture(null);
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

    /** Refuses all questions from now on. */
    void close() {
        end.complete(false);
        questions.forEach(each -> each.complete(false));
    }

    boolean isClosed() {
        return end.isDone();
    }

    /** Completes when {@code laconic stop} has its answer. */
    CompletableFuture<Void> stopAnswered() {
        return stopAnswered;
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
    public void answer(OwnerCall call, DataOutputStream out) throws IOException, InterruptedException {
        if (!directory.isDone() || end.isDone()) {
            throw new IOException("the leader is not ready");
        }
        switch (call) {
            case MIRROR -> RowCopies.serve(directory.join().folder().path(), out, () -> !end.isDone());
            case STOP -> stop(out);
        }
    }

    private void stop(DataOutputStream out) throws IOException, InterruptedException {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        stopAnswered = CompletableFuture.allOf(stopAnswered, answered);
        CompletableFuture<Term.Stopped> stopped = new CompletableFuture<>();
        term.accept(new Term.StopRequested(stopped));
        try {
            CompletableFuture.anyOf(stopped, end).get();
            if (!stopped.isDone()) {
                throw new IOException("the leader has ended");
            }
            out.writeUTF(stopped.get().sentence());
            out.writeBoolean(stopped.get().lacksBackup());
            out.flush();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } finally {
            answered.complete(null);
        }
    }
}
