package laconic.command;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import laconic.actor.client.LinkProbe;
import laconic.compress.Payoff;
import laconic.experiment.BadInputException;
import laconic.experiment.Decimal;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.job.training.ExperimentOptions;
import laconic.network.ClusterException;
import laconic.node.Row;
import laconic.node.event.Count;
import laconic.process.ExitCodes;
import laconic.report.JsonLine;
import laconic.report.Units;
import laconic.report.terminal.ProgressLine;
import laconic.research.advise.Candidate;
import laconic.research.advise.Costs;
import laconic.research.advise.Forecast;
import laconic.research.advise.Link;
import laconic.research.advise.LoopAdvice;
import laconic.research.advise.Probe;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code laconic advise}: predicts from short probe runs which method and compressor reach the target fastest on a given network link. */
@Command(
        name = "advise",
        description =
                "Predicts which method and compressor reach a target fastest on a link, from trials on this machine.")
final class AdviseCommand extends JsonCommand {

    /** Evaluations of a script's model in one probe. */
    private static final int EVALUATIONS = 20;

    @Mixin
    private ExperimentOptions experiment;

    @Option(
            names = "--bandwidth",
            paramLabel = "RATE",
            description =
                    "Bandwidth of every worker's link in each direction, such as 100Mbit; by default from the file's "
                            + "network section.")
    private String bandwidth;

    @Option(
            names = "--latency",
            paramLabel = "TIME",
            description = "Latency in one direction, such as 10ms; by default from the file's network section.")
    private String latency;

    @Option(
            names = "--cluster",
            paramLabel = "HOST:PORT",
            description = "Measures the links to all members with workers or peers, and uses the worst.")
    private String cluster;

    @Mixin
    private ClientOptions client;

    @Option(
            names = "--target",
            paramLabel = "GAP",
            description =
                    "Target for loss minus optimum. By default the file's stop.gap, else what its own configuration "
                            + "reaches in the trial, or in half of it for a script's model.")
    private Double target;

    @Option(
            names = "--probe",
            paramLabel = "ROUNDS",
            defaultValue = "300",
            description = "Most rounds to try per configuration; ${DEFAULT-VALUE} by default.")
    private long probe;

    @Option(
            names = "--try",
            paramLabel = "PATH=VALUE",
            description = "A configuration to compare, as an override such as method={ type = ef21, … }; replaces the "
                    + "usual ones; repeatable.")
    private List<String> tries = new ArrayList<>();

    private LinkProbe measured;

    /** One configuration with its probe and forecasts. {@code longest} assumes that convergence keeps slowing. */
    private record Advice(Candidate candidate, Probe probe, Costs costs, Forecast forecast, Forecast longest) {

        /** Rounds to the target, as a number or a range. */
        String rounds() {
            long least = (long) forecast.rounds().getAsDouble();
            long most = (long) longest.rounds().getAsDouble();
            return least == most ? (least > probe.last().round() ? "~" : "") + least : least + " - " + most;
        }

        String seconds() {
            String least = time(forecast.seconds());
            String most = time(longest.seconds());
            return least.equals(most) ? least : least + " - " + most;
        }
    }

    @Override
    public Integer call() throws Exception {
        if (probe < 1) {
            throw new BadInputException("--probe " + probe + " is not allowed; it must be at least 1");
        }
        if (cluster != null) {
            measureLink();
        }
        Experiment file = experiment.read(onLink(List.of()));
        if (file.network().instant()) {
            throw new BadInputException(
                    "the link is not known; give --bandwidth and --latency, --cluster to measure them, or a network block"
                            + " in the file");
        }
        if (file.isAutomatic()) {
            return adviseLoop(file);
        }
        if (file.slices() > 0) {
            throw new BadInputException(
                    "advise compares runs with one server: leave slices out, or say --set slices=null"
                            + (file.sliceLayout().hostsOnly() ? " --set slice-shares=null" : ""));
        }
        if (file.asynchronous()) {
            throw new BadInputException(
                    "mode.type = asynchronous has no rounds to foretell; advise is for synchronous");
        }
        Link link = Link.of(file);
        List<Candidate> candidates = distinct(candidates(file));
        List<Probe> probes = new ArrayList<>();
        List<Costs> costs = new ArrayList<>();
        if (!file.hasScript()) {
            // Warm-up: before JIT compilation the code takes twice as long. A script's gradients need no warm-up.
            try (Trial trial = Trial.of(probing(candidates.get(0)))) {
                Costs.measure(Probe.of(trial), 0);
            }
        }
        for (Candidate candidate : candidates) {
            if (file.hasScript()) {
                err().println("probing " + (probes.size() + 1) + " of " + candidates.size() + ": " + candidate.name());
                err().flush();
            }
            try (Trial trial = Trial.of(probing(candidate))) {
                Probe probed = Probe.of(trial);
                probes.add(probed);
                costs.add(Costs.measure(probed, measured == null ? Costs.HOP : 0));
            }
        }
        double loss = loss(file, probes.get(0));
        List<Advice> ranked = new ArrayList<>();
        for (int i = 0; i < probes.size(); i++) {
            Forecast forecast = Forecast.of(probes.get(i), costs.get(i), link, loss);
            Forecast longest = Forecast.atMost(probes.get(i), costs.get(i), link, loss);
            ranked.add(new Advice(candidates.get(i), probes.get(i), costs.get(i), forecast, longest));
        }
        boolean ownIsDense = probing(candidates.get(0))
                .text()
                .equals(probing(Candidate.dense(file)).text());
        Forecast dense = ranked.get(ownIsDense ? 0 : 1).forecast;
        ranked.sort(Comparator.comparingDouble(each -> each.forecast.seconds()));
        PrintWriter out = out();
        if (json) {
            for (Advice each : ranked) {
                out.println(JsonLine.of(object(ranked.indexOf(each) + 1, each, dense, loss)));
            }
        } else {
            print(out, file, link, loss, ranked, dense);
            if (probes.get(0).trial().experiment().hasLoop() && file.workers() > 1) {
                out.print(LoopAdvice.of(probes.get(0), Link.of(file.network())).text());
                out.flush();
            }
        }
        return ranked.get(0).forecast.rounds().isPresent() ? ExitCodes.DONE : ExitCodes.FAILED;
    }

    private int adviseLoop(Experiment file) throws Exception {
        Experiment probed = experiment.read(onLink(LoopAdvice.PROBED));
        ProgressLine.notices(json, err()).accept("timing the script's first steps");
        try (Trial trial = Trial.of(probed)) {
            Link link = Link.of(file.network());
            Probe steps = Probe.of(trial);
            if (steps.gradientSeconds() == 0) {
                err().println("laconic: no step of the script could be timed: " + steps.reason());
                return ExitCodes.FAILED;
            }
            LoopAdvice advice = LoopAdvice.of(steps, link);
            PrintWriter out = out();
            out.print(json ? JsonLine.of(advice.fields()) + "\n" : describe(link, file) + "\n" + advice.text());
            out.flush();
        }
        return ExitCodes.DONE;
    }

    /** The file's own configuration first, then the uncompressed baseline. */
    private List<Candidate> candidates(Experiment file) {
        if (tries.isEmpty()) {
            return Candidate.usual(file);
        }
        List<Candidate> candidates = new ArrayList<>(List.of(Candidate.OWN, Candidate.dense(file)));
        tries.forEach(each -> candidates.add(new Candidate(each, List.of(each))));
        return candidates;
    }

    /** Merges equal configurations and joins their names. */
    private List<Candidate> distinct(List<Candidate> candidates) {
        Map<String, Candidate> distinct = new LinkedHashMap<>();
        for (Candidate each : candidates) {
            distinct.merge(
                    probing(each).text(),
                    each,
                    (one, same) -> new Candidate(one.name() + " = " + same.name(), one.overrides()));
        }
        return List.copyOf(distinct.values());
    }

    private Experiment probing(Candidate candidate) {
        List<String> overrides = new ArrayList<>(candidate.overrides());
        overrides.add("faults={}");
        Experiment full = experiment.read(onLink(overrides));
        String gap = target != null
                ? target.toString()
                : full.stop().gap() >= 0 ? String.valueOf(full.stop().gap()) : null;
        long rounds = Math.min(probe, full.stop().rounds());
        overrides.add("stop={ rounds = " + rounds + (gap == null ? "" : ", gap = " + gap) + " }");
        if (full.hasScript()) {
            overrides.add("evaluate.every=" + Math.max(1, rounds / EVALUATIONS));
        }
        return experiment.read(onLink(overrides));
    }

    private void measureLink() throws ClusterException, InterruptedException {
        if (bandwidth != null || latency != null) {
            throw new BadInputException("--cluster measures what --bandwidth and --latency say; give one or the other");
        }
        experiment.read();
        measured = LinkProbe.measure(cluster, client.client());
    }

    private String[] onLink(List<String> overrides) {
        List<String> all = new ArrayList<>(overrides);
        if (bandwidth != null) {
            all.add("network.up=" + bandwidth);
            all.add("network.down=" + bandwidth);
        }
        if (latency != null) {
            all.add("network.latency=" + latency);
        }
        if (measured != null) {
            all.add("network.up=" + Math.round(measured.up()) + "bit");
            all.add("network.down=" + Math.round(measured.down()) + "bit");
            all.add("network.latency=" + measured.latency().toNanos() + "ns");
        }
        return all.toArray(String[]::new);
    }

    private double loss(Experiment file, Probe own) {
        double gap = target != null ? target : file.stop().gap();
        double loss = gap >= 0 ? own.trial().optimum() + gap : reached(file, own);
        if (Double.isNaN(loss)) {
            throw new BadInputException("a target gap needs an optimum, which is not known: "
                    + own.trial().optimumNote());
        }
        if (own.rows().get(0).loss() <= loss) {
            throw new BadInputException("the target is met at the start"
                    + (gap >= 0
                            ? "; give a smaller --target"
                            : ", because the file's own configuration makes no progress"));
        }
        return loss;
    }

    /** The default target loss. A script's probe is not extrapolated: its halfway loss gives slower configurations twice the rounds. */
    private static double reached(Experiment file, Probe own) {
        List<Row> rows = own.rows();
        return rows.get(file.hasScript() ? rows.size() / 2 : rows.size() - 1).loss();
    }

    private String describe(Link link, Experiment file) {
        return "link " + rate(link.up()) + " up, " + rate(link.down()) + " down"
                + (link.equals(Link.of(file.network())) ? ", " : " as the server's allows, ")
                + time(link.latencySeconds()) + " one way"
                + (link.loss() == 0 ? "" : ", loss " + Decimal.exact(link.loss()))
                + (measured == null ? "" : ", the worst of " + Count.of(measured.members(), "machine"));
    }

    private void print(PrintWriter out, Experiment file, Link link, double loss, List<Advice> ranked, Forecast dense) {
        Probe any = ranked.get(0).probe;
        out.println(file.name() + ": " + any.trial().n() + (file.gossips() ? " peers" : " workers") + ", d = "
                + any.trial().dimension() + "; " + describe(link, file) + "; target "
                + (Double.isNaN(any.trial().optimum())
                        ? String.format(Locale.ROOT, "loss %.6g", loss)
                        : String.format(
                                Locale.ROOT, "gap %.3g", loss - any.trial().optimum())));
        int width = ranked.stream()
                .mapToInt(each -> each.candidate.name().length())
                .max()
                .orElse(0);
        int rounds = Math.max(6, widest(ranked, Advice::rounds));
        int times = Math.max(14, widest(ranked, Advice::seconds));
        String row = "  %" + rounds + "s  %10s  %8s  %8s  %9s  %" + times + "s  %10s  %16s";
        out.println(" ".repeat(width)
                + row.formatted("rounds", "bits", "gradient", "codecs", "round", "time to target", "speed-up", "pays"));
        for (Advice each : ranked) {
            Forecast forecast = each.forecast;
            String name = each.candidate.name()
                    + " ".repeat(width - each.candidate.name().length());
            if (forecast.rounds().isEmpty()) {
                out.println(name + (each.probe.diverged() ? "  diverges" : "  does not come to the target"));
                continue;
            }
            out.println(name
                    + row.formatted(
                            each.rounds(),
                            Units.bits(forecast.totalBits()),
                            time(each.costs.gradient()),
                            time(each.costs.encode() + each.costs.decode()),
                            time(forecast.roundSeconds()),
                            each.seconds(),
                            dense.rounds().isEmpty()
                                    ? "-"
                                    : String.format(Locale.ROOT, "%.3g", dense.seconds() / forecast.seconds()),
                            describePayoff(forecast, dense)));
        }
        Advice best = ranked.get(0);
        if (best.forecast.rounds().isPresent()) {
            out.println("fastest here: " + best.candidate.name() + ", " + best.seconds());
            if (!file.gossips() && any.trial().n() > 1 && dense.rounds().isPresent()) {
                Link own = Link.of(file.network());
                Forecast ring = dense.inRing(
                        any.trial().n(), any.trial().sharedProblem().dimension(), best.costs.gradient(), own);
                out.println(
                        "an all-reduce of dense gradients, as PyTorch's DistributedDataParallel does it, would take "
                                + time(ring.roundSeconds()) + " a round and " + time(ring.seconds())
                                // A break-even bandwidth makes sense only if both use the same link.
                                + (link.equals(own)
                                        ? "; against that the fastest here pays " + describePayoff(best.forecast, ring)
                                        : ""));
            }
        } else {
            out.println("nothing comes to the target; give more rounds with --probe, or another --target");
        }
    }

    private static int widest(List<Advice> advice, Function<Advice, String> text) {
        return advice.stream()
                .filter(each -> each.forecast.rounds().isPresent())
                .mapToInt(each -> text.apply(each).length())
                .max()
                .orElse(0);
    }

    /** Describes the links on which a forecast beats the uncompressed one. */
    private static String describePayoff(Forecast forecast, Forecast dense) {
        if (forecast == dense || dense.rounds().isEmpty()) {
            return "-";
        }
        Payoff payoff = forecast.against(dense);
        double rate = payoff.breakEvenBitsPerSecond();
        return rate == 0
                ? "never"
                : rate == Double.POSITIVE_INFINITY ? "always" : (payoff.paysAbove() ? "above " : "below ") + rate(rate);
    }

    private static Map<String, Object> object(int rank, Advice each, Forecast dense, double loss) {
        Forecast forecast = each.forecast;
        boolean known = forecast.rounds().isPresent();
        boolean compared = known && dense.rounds().isPresent();
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("rank", rank);
        object.put("name", each.candidate.name());
        object.put("overrides", each.candidate.overrides());
        object.put("target_loss", loss);
        object.put("diverged", each.probe.diverged());
        object.put("rounds", known ? (long) forecast.rounds().getAsDouble() : null);
        object.put("rounds_most", known ? (long) each.longest.rounds().getAsDouble() : null);
        object.put("probed_rounds", each.probe.last().round());
        object.put("up_bits", known ? forecast.upBits() : null);
        object.put("down_bits", known ? forecast.downBits() : null);
        object.put("gossip_bits", known ? forecast.gossipBits() : null);
        object.put("gradient_s", each.costs.gradient());
        object.put("encode_s", each.costs.encode());
        object.put("decode_s", each.costs.decode());
        object.put("other_s", each.costs.other());
        object.put("round_s", known ? forecast.roundSeconds() : null);
        object.put("time_to_target_s", known ? forecast.seconds() : null);
        object.put("time_to_target_most_s", known ? each.longest.seconds() : null);
        object.put("speedup_over_dense", compared ? dense.seconds() / forecast.seconds() : null);
        double even = compared ? forecast.against(dense).breakEvenBitsPerSecond() : Double.NaN;
        object.put("break_even_bits_per_s", Double.isFinite(even) ? even : null);
        object.put("always_pays", compared && even == Double.POSITIVE_INFINITY);
        return object;
    }

    private static String rate(double bitsPerSecond) {
        return bitsPerSecond == Double.POSITIVE_INFINITY ? "unlimited" : Units.bits(bitsPerSecond) + "/s";
    }

    private static String time(double seconds) {
        if (seconds < 1e-3) {
            return String.format(Locale.ROOT, "%.3g us", seconds * 1e6);
        }
        return seconds < 1 ? String.format(Locale.ROOT, "%.3g ms", seconds * 1e3) : Units.seconds(seconds);
    }
}
