package laconic.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import laconic.cluster.member.ClusterMember;
import laconic.experiment.BadInputException;
import laconic.experiment.Decimal;
import laconic.experiment.Experiment;
import laconic.report.directory.AtomicFile;
import laconic.report.directory.RoundsCsv;
import laconic.store.WorkerFolders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code laconic join --continue}: makes this machine the first machine of a run of which it has a checkpoint. The run gets a new session
 * and a new token, so its former first machine cannot disturb it. It keeps its workers: the places of missing machines stay free.
 *
 * @param session of the run so far
 * @param members of the run so far
 * @param isFirst whether this machine has taken the run over before
 * @param text the run's experiment
 */
record Takeover(WorkerFolders folders, long session, MemberRange members, boolean isFirst, String text) {

    private static final String FILE = "experiment.conf";
    private static final Pattern STORED =
            Pattern.compile("(?s)# laconic join (--continue )?--members (\\S+) ([^\\n]*)\\n(.*)");
    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");

    /**
     * What a machine's command says to train.
     *
     * @param training its options, the name of its file, and the script's arguments, in one line
     */
    record Command(MemberRange members, boolean takesOver, String training) {

        void writeTo(Path folder, String experiment) {
            try {
                AtomicFile.write(
                        folder.resolve(FILE),
                        "# laconic join " + (takesOver ? "--continue " : "") + "--members " + members + " " + training
                                + "\n" + experiment);
            } catch (IOException e) { // The workers warn of a folder that cannot be written to.
                LOG.info("{} cannot be written: {}", folder.resolve(FILE), e.toString());
            }
        }
    }

    /** The run of this training with this machine's newest checkpoint. */
    static Takeover find(WorkerFolders folders, String training) throws IOException {
        for (long session : folders.withCheckpoints()) {
            Path file = folders.path(session).resolve(FILE);
            Matcher stored = STORED.matcher(Files.exists(file) ? Files.readString(file) : "");
            if (stored.matches() && stored.group(3).equals(training)) {
                return new Takeover(
                        folders, session, MemberRange.parse(stored.group(2)), stored.group(1) != null, stored.group(4));
            }
        }
        throw new BadInputException("--continue has found no checkpoint of " + training
                + (folders.root() == null ? ", because LACONIC_STATE is empty" : " in " + folders.root())
                + "; type it on a machine that has trained in the run, with the same options and arguments");
    }

    /** @param typed null for the machines of the run so far, without its first machine */
    MemberRange members(MemberRange typed) {
        if (typed != null && typed.max() > members.max()) {
            throw new BadInputException("--members " + typed
                    + " is not allowed with --continue; the run has places for " + members.max() + " machines");
        }
        return new MemberRange(
                typed == null ? Math.max(1, members.min() - (isFirst ? 0 : 1)) : typed.min(), members.max());
    }

    /**
     * Opens the run directory. It is a new one, unless an earlier takeover has made one for this checkpoint.
     *
     * @param typed the experiment of this command, which has the quorum of its members
     */
    JoinState open(Experiment typed, MemberRange now, Path out, String cluster) throws Exception {
        JoinState earlier = JoinState.open(typed, null, now, out, false);
        if (earlier.isResumed() && ClusterRun.of(earlier.folder()).session() == session) {
            return earlier;
        }
        if (earlier.isResumed()) {
            earlier.close();
        }
        JoinState state = earlier.isResumed() ? JoinState.open(typed, null, now, out, true) : earlier;
        try {
            store(withQuorumOf(typed), now, state, cluster);
            return state;
        } catch (Exception e) {
            state.close();
            throw e;
        }
    }

    private String withQuorumOf(Experiment typed) {
        List<String> overrides = List.of(
                "workers-min=" + (typed.workersMin() < typed.workers() ? typed.workersMin() : "null"),
                "participation.quorum=" + Decimal.exact(typed.participation().quorum()),
                "participation.lost="
                        + typed.participation()
                                .lost()
                                .name()
                                .toLowerCase(Locale.ROOT)
                                .replace('_', '-'));
        return Experiment.parse(text, folders.path(session).resolve(FILE).toString(), Path.of(""), overrides)
                .text();
    }

    /** Leaves the state of a run that was stopped. The workers' folder moves last, so a crash before that loses nothing. */
    private void store(String experiment, MemberRange now, JoinState state, String cluster) throws Exception {
        long next = new SecureRandom().nextLong();
        ClusterMember.storeContinued(
                next, experiment, now.min(), state.server(), new ClusterProgram(false, true, null));
        Files.writeString(state.folder().file(FILE), experiment);
        RoundsCsv.create(state.folder().file("rounds.csv")).close();
        new ClusterRun(next, cluster).writeTo(state.folder());
        Path stop = folders.path(session).resolve(OrderlyStop.FILE);
        OrderlyStop.record(state.folder().checkpoint(), Files.exists(stop) ? Files.readString(stop) : null);
        folders.rename(session, next);
        state.markResumed();
    }
}
