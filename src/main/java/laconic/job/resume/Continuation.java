package laconic.job.resume;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import laconic.actor.member.ClusterMember;
import laconic.experiment.BadInputException;
import laconic.experiment.Decimal;
import laconic.experiment.Experiment;
import laconic.experiment.ExperimentKeys;
import laconic.experiment.Preset;
import laconic.job.MemberRange;
import laconic.job.setup.ClusterProgram;
import laconic.job.setup.JoinTraining;
import laconic.job.training.ClusterRun;
import laconic.job.training.ExperimentOptions;
import laconic.report.directory.ParticipationCsv;
import laconic.report.directory.RoundsCsv;
import laconic.report.directory.RunDirectory;
import laconic.store.WorkerFolders;

/**
 * {@code laconic join --continue}: makes this machine the first machine of a run of which it has a checkpoint. The run gets a new token, so
 * its former first machine cannot disturb it. It keeps its session, so every machine finds its own checkpoint. It also keeps its workers:
 * the places of missing machines stay free. A run with {@code data="own"} can get further workers, for new sites.
 */
record Continuation(KeptRun run) {

    private static final String SENDERS = "participation.senders";

    /** @param typed null for the machines of the run so far, without a lost first machine */
    MemberRange members(MemberRange typed) {
        MemberRange members = MemberRange.parse(run.record().command().members());
        boolean isComplete = run.record().command().continues() || run.hasEnded();
        if (typed != null && typed.max() > members.max()) {
            requireRoom(typed, members.max());
            return typed;
        }
        return new MemberRange(
                typed == null ? Math.max(1, members.min() - (isComplete ? 0 : 1)) : typed.min(), members.max());
    }

    /** A single server and gossip store a state for each worker. With common data the workers' number gives their batches. */
    private void requireRoom(MemberRange typed, int places) {
        Experiment begun = stored(List.of());
        if (!begun.hasOwnData() || begun.slices() == 0) {
            throw new BadInputException(
                    "--members " + typed + " is not allowed with --continue; the run has places for "
                            + places + (places == 1 ? " machine" : " machines")
                            + (begun.hasOwnData()
                                    ? ", and only a run with slices, as by the automatic settings, takes a new site"
                                    : ""));
        }
    }

    /** A command without {@code --method} takes the run's method. */
    void refuseOtherMethod(JoinTraining typed) {
        Optional<String> begun = stored(List.of()).preset().map(Preset::name);
        Optional<String> asked = typed.read().preset().map(Preset::name);
        boolean wantsAutomatic = asked.isEmpty() && typed.experiment().asksForAutomatic();
        if (wantsAutomatic ? !stored(List.of()).isAutomatic() : asked.isPresent() && !asked.equals(begun)) {
            String wish = wantsAutomatic ? "local.steps=auto or --method auto" : "--method " + asked.get();
            String was = begun.map(name -> "with --method " + name)
                    .orElse(wantsAutomatic ? "with fixed settings" : "without --method");
            throw new BadInputException(
                    wish + " is not allowed with --continue; the run has begun " + was + ", and keeps its method");
        }
    }

    private Experiment stored(List<String> overrides) {
        return Experiment.parse(run.record().experiment(), run.folder().toString(), Path.of(""), overrides);
    }

    /** The new workers serve no slice, so that the checkpoints still fit the slices. */
    private static List<String> withWorkers(Experiment begun, int workers) {
        List<String> overrides = new ArrayList<>(List.of("workers=" + workers));
        List<Long> shares = begun.settings().get(ExperimentKeys.SLICE_SHARES);
        if (shares != null) {
            List<Long> all = new ArrayList<>(shares);
            all.addAll(Collections.nCopies(workers - shares.size(), 0L));
            overrides.add("slice-shares=" + all);
        }
        return overrides;
    }

    String sentence(MemberRange members) {
        return (run.hasEnded()
                        ? "the finished run trains on, from this machine's checkpoint in "
                        : "this machine becomes the first, with its checkpoint in ")
                + run.folder() + "; the run waits for " + members.min() + " of its " + members.max()
                + (members.max() == 1 ? " machine" : " machines") + ", which --members can change";
    }

    /** The run's experiment, with this command's workers, quorum, senders, script and arguments. */
    private Experiment adaptedTo(Experiment typed) {
        Experiment begun = stored(List.of());
        List<String> overrides = new ArrayList<>();
        if (begun.hasOwnData() && begun.slices() > 0 && typed.workers() > begun.workers()) {
            overrides.addAll(withWorkers(begun, typed.workers()));
        }
        overrides.add("workers-min=" + (typed.workersMin() < typed.workers() ? typed.workersMin() : "null"));
        if (typed.gossips() && !begun.gossips()) {
            throw new BadInputException(
                    "the run has begun with a server, so it cannot continue with gossip; leave --gossip out");
        }
        if (!begun.gossips()) { // Gossip has no quorum.
            var rules = typed.participation();
            String lost = rules.lost().name().toLowerCase(Locale.ROOT).replace('_', '-');
            overrides.add("participation.quorum=" + Decimal.exact(rules.quorum()));
            overrides.add("participation.lost=" + lost);
            overrides.add(SENDERS + "=" + Experiment.values(typed.text()).getOrDefault(SENDERS, "null"));
        }
        if (typed.hasScript()) {
            overrides.add(ExperimentOptions.scriptArguments(
                    typed.scriptIn(typed.scripts()).arguments()));
            overrides.add(ExperimentOptions.MODULE + typed.module()); // The value null removes the key.
        }
        Experiment stored = stored(overrides);
        return typed.hasScript() && stored.hasScript() ? stored.withScript(typed.script()) : stored;
    }

    /** Fills a new directory with the state of a run that was stopped. */
    void store(Experiment typed, MemberRange now, JoinState state) throws Exception {
        Experiment adapted = adaptedTo(typed);
        Path last = adapted.slices() == 0 ? run.folder().resolve(WorkerFolders.SERVER) : null;
        if (last != null && !WorkerFolders.hasServer(run.folder())) {
            throw new BadInputException(
                    "this run has no slices, so --continue works only after its end, and on its first machine");
        }
        String experiment = adapted.text();
        ClusterMember.storeContinued(
                run.session(), experiment, now.min(), state.server(), last, new ClusterProgram(false, true, null));
        Files.writeString(state.folder().file(RunDirectory.EXPERIMENT), experiment);
        RoundsCsv.create(state.folder().file("rounds.csv")).close();
        if (last != null && !adapted.gossips()) {
            ParticipationCsv.create(state.folder().file(ParticipationCsv.NAME)).close();
        }
        new ClusterRun(run.session(), "laconic join").writeTo(state.folder());
        state.folder().record().endAs(run.record());
    }
}
