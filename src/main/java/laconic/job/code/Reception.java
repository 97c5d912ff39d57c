package laconic.job.code;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.job.AttemptsPort;
import laconic.job.AttemptsPort.Source;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.network.call.Poll;
import laconic.network.call.RunCall;
import laconic.network.connection.Silence;
import laconic.network.socket.Failures;
import laconic.network.socket.HostPort;
import laconic.network.socket.Proxy;
import laconic.process.Timeouts;

/** Gets a run's {@link SharedCode} into a folder. Each method makes one attempt, and blocks. {@link laconic.job.Attempts} decides what follows. */
public final class Reception implements AutoCloseable {

    private final Caller caller;
    private final ProjectFolder folder;

    public Reception(Caller caller, Path folder, Digests digests, Consumer<String> notices) {
        this.caller = caller;
        this.folder = new ProjectFolder(folder, digests, notices);
    }

    /** @throws ClusterException if the run refuses this machine */
    public AttemptsPort.Answers ask() throws ClusterException, InterruptedException {
        Poll<CodeCalls.Version> poll =
                Poll.of(caller, RunCall.CODE, CodeCalls::askVersion, each -> each.leads() && each.shares());
        poll.requireAdmission(caller.token());
        List<Source> sources = new ArrayList<>();
        poll.answers().forEach((address, version) -> sources.add(version.at(address)));
        IOException failure = poll.failures().get(caller.addresses().getFirst());
        try {
            if (sources.isEmpty()) { // A variable that names no proxy is bad input.
                caller.proxies().proxyFor(HostPort.parse(caller.addresses().getFirst()));
            }
            return new AttemptsPort.Answers(
                    sources, duration -> Silence.sentence(caller.token(), duration, failure, caller.proxies()));
        } catch (Proxy.Denied e) {
            throw new BadInputException(e.getMessage(), e);
        }
    }

    public Offer offerOf(Source source) {
        List<Offer> offer = new ArrayList<>();
        try {
            call(source, (in, out) -> offer.add(CodeCalls.askOffer(source.code().orElseThrow(), in, out)));
            return offer.getFirst();
        } catch (IOException e) {
            throw new AttemptsPort.Interrupted(e.getMessage());
        }
    }

    /**
     * As {@link ProjectFolder#receive}.
     *
     * @param mayWait whether a folder that another command trains in is worth another attempt
     */
    public void receive(Source source, Offer offer, Set<String> written, boolean mayWait) {
        try {
            folder.receive(
                    offer.project(),
                    written,
                    (rests, reader) -> call(source, (in, out) -> {
                        CodeCalls.askContents(offer.start(), rests, out);
                        reader.read(in);
                    }));
        } catch (IOException e) {
            if (e instanceof ProjectFolder.InUse && !mayWait) {
                throw new BadInputException(e.getMessage(), e);
            }
            throw new AttemptsPort.Interrupted(e.getMessage());
        }
    }

    private void call(Source source, RunCall.Exchange exchange) throws IOException {
        try {
            caller.call(RunCall.CODE, source.address(), Timeouts.current().reply(), exchange);
        } catch (IOException e) {
            throw new IOException(
                    e.getCause() instanceof EOFException ? "the connection was closed" : Failures.reason(e), e);
        }
    }

    /** As {@link ProjectFolder#received}. */
    public long received() {
        return folder.received();
    }

    /** Tells all machines that may lead what this machine does. */
    public void announce(String machine, String work) throws InterruptedException {
        Poll.of(caller, RunCall.CODE, (in, out) -> CodeCalls.announce(machine, work, in, out), any -> false);
    }

    /** Lets other commands change the folder, until the next reception. */
    @Override
    public void close() {
        folder.close();
    }
}
