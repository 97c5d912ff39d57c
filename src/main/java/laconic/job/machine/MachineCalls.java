package laconic.job.machine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import laconic.job.ElectionNews;
import laconic.job.code.CodeCalls;
import laconic.job.code.SharedCode;
import laconic.job.election.Standing;
import laconic.job.leader.LocalServer;
import laconic.job.setup.JoinSetup;
import laconic.job.status.Announcements;
import laconic.job.status.Attendee;
import laconic.job.status.JobPage;
import laconic.job.status.Refusals;
import laconic.job.status.RunStatus;
import laconic.job.status.StatusMaker;
import laconic.job.status.TermView;
import laconic.network.call.RunCall;

/** Answers the calls to a machine. The machine itself has the status and the code, also before any election. Its term has all else. */
final class MachineCalls implements RunCall.Service {
    private final LinkNetwork network;
    private final Supplier<JoinSetup> setup;
    private final Optional<SharedCode> code;
    private final Announcements announcements;
    private final Supplier<Standing> standing;
    private final Supplier<Optional<LocalServer>> server;
    private final JobPage leadersPage;

    MachineCalls(
            LinkNetwork network,
            Supplier<JoinSetup> setup,
            Optional<SharedCode> code,
            Announcements announcements,
            Supplier<Standing> standing,
            Supplier<Optional<LocalServer>> server) {
        this.network = network;
        this.setup = setup;
        this.code = code;
        this.announcements = announcements;
        this.standing = standing;
        this.server = server;
        leadersPage = new JobPage(network::caller);
    }

    private Optional<TermView> term() {
        return server.get().flatMap(LocalServer::view);
    }

    @Override
    public void answer(RunCall call, DataInputStream in, DataOutputStream out)
            throws IOException, InterruptedException {
        Optional<TermView> term = term();
        switch (call) {
            case STATUS -> out.write(status(term).json().getBytes(StandardCharsets.UTF_8));
            case CODE -> shareCode(term, in, out);
            case REFUSAL -> onRefusal(network.refusals().receive(in, out));
            case PAGE -> JobPage.send(JobPage.json(status(term), Optional.of(leading(term))), out);
            case MIRROR, STOP, REMOVE, OUTPUT, LOG, MODEL ->
                leading(server.get()).calls().answer(call, in, out);
        }
    }

    private void onRefusal(Refusals.Refusal refusal) {
        if (!refusal.id().equals(standing.get().self().id())) {
            String sentence = "warning: " + refusal.machine() + " is refused: " + refusal.cause();
            setup.get().notices().accept(sentence);
            server.get().ifPresent(own -> own.record(sentence));
        }
        server.get()
                .filter(any -> !refusal.id().isEmpty())
                .ifPresent(own -> own.onRefused(refusal.id(), refusal.cause()));
    }

    private static <T> T leading(Optional<T> part) throws IOException {
        return part.orElseThrow(() -> new IOException("this machine does not lead"));
    }

    /** A machine that waits for corrected code must not take the code of a run that is ending. */
    private void shareCode(Optional<TermView> term, DataInputStream in, DataOutputStream out) throws IOException {
        if (standing.get().self().isLeaving() || term.filter(TermView::isEnding).isPresent()) {
            throw new IOException("this machine is ending");
        }
        boolean leads = term.isPresent() || network.hasFixedLeader();
        boolean isStarting = leads && server.get().map(LocalServer::isStarting).orElse(true);
        new CodeCalls.Server(code, leads, isStarting, announcements::add).answer(in, out);
    }

    private RunStatus status(Optional<TermView> term) {
        JoinSetup own = setup.get();
        Standing now = standing.get();
        List<Attendee> here = network.attendees(now);
        StatusMaker maker = new StatusMaker(
                own.experiment().name(),
                network.names().distinguish(here),
                network.removed(),
                network.refusals().update(here),
                announcements.recent());
        if (term.isPresent()) {
            return maker.of(term.get());
        }
        Optional<String> election = Optional.of(now)
                .filter(each -> !each.hearsLeader() && !network.hasFixedLeader())
                .map(each -> ElectionNews.awaited(
                        network.addresses(), own.asked().members().min(), each));
        return maker.withoutTerm(election, election.isPresent() && now.entry().isBlank());
    }

    /** What this machine's live page shows. */
    String page() {
        Optional<TermView> term = term();
        String json = (term.isPresent() ? Optional.<String>empty() : leadersPage.ofLeader())
                .orElseGet(() -> JobPage.json(status(term), term));
        return JobPage.shownBy(setup.get().machine(), json);
    }
}
