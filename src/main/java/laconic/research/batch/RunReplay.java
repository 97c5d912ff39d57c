package laconic.research.batch;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.Consumer;
import laconic.compress.coding.DecodeException;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.math.Vectors;
import laconic.method.GossipMethod;
import laconic.method.ServerMethod;
import laconic.method.SummedGossip;
import laconic.method.topology.MixingMatrix;
import laconic.node.Epoch;
import laconic.report.directory.ParticipationCsv;
import laconic.report.directory.Run;
import laconic.report.directory.RunDirectory;
import laconic.simulator.check.PlainPeers;
import laconic.simulator.check.PlainServer;

/** Verifies a recorded run: recomputes it with the plain method and the recorded participation, and compares the model digests. */
public final class RunReplay {

    private static final long NOTICE_NANOS = 5_000_000_000L;
    /** The keys of files that may have moved. */
    private static final List<String> WHERE =
            List.of("problem.script", "problem.directory", "problem.data", "problem.test");

    private final Path directory;
    private final List<String> overrides;
    private final Consumer<String> notices;
    private long noticed = System.nanoTime();

    /**
     * @param overrides of the recorded experiment, such as the script's path
     * @param notices receives status messages
     */
    public RunReplay(Path directory, List<String> overrides, Consumer<String> notices) {
        this.directory = directory;
        this.overrides = overrides;
        this.notices = notices;
    }

    private void comesOn(long round, long rounds) {
        long now = System.nanoTime();
        if (now - noticed >= NOTICE_NANOS) {
            noticed = now;
            notices.accept("round " + round + "/" + rounds);
        }
    }

    /** Returns whether the recomputed model has the recorded digest. */
    public boolean replay(PrintWriter out) throws IOException, DecodeException {
        for (String each : overrides) {
            if (!WHERE.contains(each.replaceFirst("=.*", "").strip())) {
                throw new BadInputException(
                        "--set " + each + " would be another run than the recorded one; with --replay"
                                + " it may only say where something is: " + String.join(", ", WHERE));
            }
        }
        Experiment experiment = Experiment.read(directory.resolve(RunDirectory.EXPERIMENT), overrides);
        Run run = RunDirectory.read(directory);

        String digest = String.valueOf(run.summary().get("digest"));
        if (digest.isEmpty()) {
            throw new BadInputException(directory + " has no digest: its run did not end with a model");
        }
        if (experiment.asynchronous()) {
            throw new BadInputException(directory + " is of a run without a barrier: on which state each step was"
                    + " taken is not recorded; laconic simulate --seeds compares such runs as they happen");
        }
        if (experiment.slices() > 0) {
            throw new BadInputException(
                    directory + " is of a run in slices, which records no participation: if it had no faults, laconic"
                            + " simulate " + directory.resolve(RunDirectory.EXPERIMENT) + " computes it again");
        }
        if (experiment.faults().serverCrashes() > 0) {
            throw new BadInputException(directory + " is of a run whose server died: which of its rounds were lost with"
                    + " it is not recorded; laconic simulate --seeds compares such runs as they happen");
        }
        long rounds = count(run, "round");
        double[] model;
        String participation;
        if (experiment.gossips()) {
            checkMembership(run, experiment.workers());
            Trial trial = Trial.of(experiment);
            if (trial.method() instanceof SummedGossip) {
                throw new BadInputException(directory + " is of a run with replicas = three-vectors, which is the plain"
                        + " method but for rounding: its digest is its own");
            }
            model = gossip(trial, rounds);
            participation = " ticks, all with everybody";
        } else {
            NavigableMap<Long, ParticipationCsv.Round> recorded =
                    ParticipationCsv.read(directory.resolve(ParticipationCsv.NAME));
            try (Trial trial = Trial.of(experiment)) {
                model = rounds(trial, recorded, rounds);
            }
            participation = " rounds, " + recorded.size() + " of them not with everybody";
        }
        String again = HexFormat.of().toHexDigits(Vectors.digest(model));
        boolean equal = again.equals(digest);
        out.println(rounds + participation + ": digest " + again
                + (equal ? ", as recorded" : ", but the run recorded " + digest));
        return equal;
    }

    private static long count(Run run, String key) {
        return run.summary().get(key) instanceof Number number ? number.longValue() : -1;
    }

    private double[] rounds(Trial trial, NavigableMap<Long, ParticipationCsv.Round> recorded, long rounds)
            throws DecodeException {
        ServerMethod method = (ServerMethod) trial.method();
        PlainServer replay = new PlainServer(method, trial.plan(), trial.sampling(), trial::data);
        for (long round = method.firstRound(); round < rounds; round++) {
            ParticipationCsv.Round row = recorded.get(round);
            int[] asked =
                    replay.open(round, row == null ? List.of() : row.joined(), row == null ? List.of() : row.lost());
            int[] counted = row == null ? asked : row.responders();
            replay.close(round, counted, PlainServer.steps(round, counted));
            comesOn(round, rounds);
        }
        return replay.model();
    }

    /** Refuses runs that lost a peer. In all others every peer applies every edge's flow in every tick, whatever happens to messages. */
    private void checkMembership(Run run, int peers) {
        if (count(run, "epoch") != 0 || count(run, "live_peers") != peers) {
            throw new BadInputException(directory + " is of a run that lost peers: which flows their neighbours still"
                    + " took is not recorded; laconic simulate --seeds compares such runs as they happen");
        }
    }

    /** The mean of the peers' models after {@code ticks} ticks with all peers. */
    private double[] gossip(Trial trial, long ticks) {
        PlainPeers replay = new PlainPeers((GossipMethod) trial.method(), trial.plan(), trial.mixing(), trial::data);
        Epoch everybody = Epoch.first(trial.n());
        for (long tick = 0; tick < ticks; tick++) {
            comesOn(tick, ticks);
            for (int i = 0; i < trial.n(); i++) {
                replay.step(i, tick);
            }
            MixingMatrix mixing = trial.mixing().at(tick);
            for (int i = 0; i < trial.n(); i++) {
                for (int j : mixing.neighbours(i)) {
                    replay.flow(i, j, tick, everybody);
                }
            }
        }
        double[] mean = new double[trial.sharedProblem().dimension()];
        for (int i = 0; i < trial.n(); i++) {
            Vectors.add(replay.model(i), mean);
        }
        Vectors.divide(mean, trial.n());
        return mean;
    }
}
