package laconic.script.hub;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import laconic.node.event.Limit;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.RunEvent;
import laconic.node.event.WorkerNames;
import laconic.script.choice.ChosenRound;

/**
 * Announces a run's {@link Limit}, and again when that changes.
 *
 * <p>A round needs time for three things: for its bits at the rate that was measured at the start, for the round trip, and for the
 * processors, which get the rest. The largest part is the limit. The messages' times in transit tell whether one link stands out.
 */
final class LimitWatch {

    /** The most frequent verdict of so many counts. So a checkpoint or a close call changes nothing. */
    private static final int VERDICTS = 12;

    /** A verdict is announced when it has come so many times more often than the announced one. */
    private static final int LEAD = 2;

    /** If the links limit the run, one of them stands out when it is busy this many times as long as the others' median. */
    private static final double BUSIER = 1.5;

    private static final int NOBODY = -1;

    private static final String TRANSFER =
            "An exchange takes %4$s ms. Its bits need %9$s ms at the %6$s Mbit/s that were measured at the start. ";

    /** A sentence gives its figures, and says what they cannot show. */
    private enum Cause {
        STEPS(
                "Only the script's steps limit this run, because the exchange keeps up with them: add machines, or take faster ones."),
        PROCESSOR("An exchange takes %4$s ms, and the links explain only %5$s ms of that. If the processors are busy, "
                + "leave more cores to Laconic, or let more machines serve the model with --listen."),
        FIRST_LINK(TRANSFER + "The first machine's link then carried %2$s Mbit/s. If that is all it can, "
                + "open ports on more machines with --listen, or begin on a machine with a faster link."),
        SLOW_LINK("The link to worker %1$s is busy for %7$s %% of the time, and the others for %8$s %%. "
                + "Unless that machine is overloaded, give it a faster link, or leave it out."),
        LINKS(TRANSFER + "If the links can carry no more, only faster links or fewer trained parameters shorten it."),
        ROUND_TRIP("An exchange takes %4$s ms, and its largest part is the round trip of %3$s ms: "
                + "take machines that are nearer to each other, or larger batches.");

        private final String words;

        Cause(String words) {
            this.words = words;
        }
    }

    private record Verdict(Cause cause, int worker) {}

    /** Machines may have equal names, but hardly equal rates too. */
    private record Host(String name, double uplink) {}

    private final Map<Integer, MeasuredLinks> links = new TreeMap<>();
    private final Map<Integer, Host> hosts = new TreeMap<>();
    private final Deque<Verdict> verdicts = new ArrayDeque<>();
    private final Consumer<RunEvent> events;
    private LoopProgress recent = LoopProgress.NONE;
    private Verdict announced;

    LimitWatch(Consumer<RunEvent> events) {
        this.events = events;
    }

    /** @param name null for none */
    void hear(int worker, WorkerNames.Name name, MeasuredLinks measured) {
        links.put(worker, measured);
        hosts.put(worker, new Host(name == null ? null : name.machine(), measured.uplink()));
    }

    void onLost(int worker) {
        links.remove(worker);
        hosts.remove(worker);
    }

    /** @param round null without news */
    void onReport(LoopProgress progress, ChosenRound round) {
        recent = recent.after(progress);
        if (round == null || links.size() < 2) {
            return;
        }
        LoopProgress workers = new LoopProgress(recent.merged().lines().stream()
                .filter(line -> usesLink(hosts.get(line.worker()), round.onlyHost()))
                .toList());
        MeasuredLinks rates = links.values().iterator().next();
        verdict(workers, round, rates).filter(this::takesLead).ifPresent(verdict -> {
            announced = verdict;
            LoopProgress.Line own = workers.lines().stream()
                    .filter(line -> line.worker() == verdict.worker)
                    .findFirst()
                    .orElseGet(LoopProgress.Line::new);
            double transfer = transfer(round, rates);
            String text = verdict.cause.words.formatted(
                    verdict.worker,
                    rounded(carriedByFirst(rates) / 1e6),
                    rounded(1e3 * rates.roundTrip()),
                    rounded(1e3 * round.seconds()),
                    rounded(1e3 * (transfer + rates.roundTrip())),
                    rounded(rates.slowest() / 1e6),
                    Math.round(100 * own.get(Field.LINK_BUSY_SHARE)),
                    Math.round(100 * workers.medianOfOthers(own, Field.LINK_BUSY_SHARE)),
                    rounded(1e3 * transfer));
            events.accept(new Limit(verdict.cause.name().toLowerCase(Locale.ROOT), text));
        });
    }

    /** All links were measured at once, so the first machine's has carried their sum. Of the downlinks only the slowest is known. */
    private double carriedByFirst(MeasuredLinks rates) {
        double[] uplinks = hosts.values().stream()
                .distinct()
                .filter(host -> !host.equals(hosts.get(0)))
                .mapToDouble(Host::uplink)
                .filter(Double::isFinite)
                .toArray();
        return Math.max(Arrays.stream(uplinks).sum(), uplinks.length * rates.downlink());
    }

    private boolean takesLead(Verdict verdict) {
        verdicts.add(verdict);
        if (verdicts.size() > VERDICTS) {
            verdicts.remove();
        }
        return Collections.frequency(verdicts, verdict) >= Collections.frequency(verdicts, announced) + LEAD;
    }

    /** Empty if it would need the links' rates, and nobody has measured them. */
    private Optional<Verdict> verdict(LoopProgress workers, ChosenRound round, MeasuredLinks rates) {
        if (round.keepsUp()) {
            return Optional.of(new Verdict(Cause.STEPS, NOBODY));
        }
        double transfer = transfer(round, rates);
        double processors = round.seconds() - transfer - rates.roundTrip();
        boolean isOfLinks = transfer >= Math.max(processors, rates.roundTrip());
        // A slow uplink is always busy, but holds nobody up.
        Optional<Verdict> ofOne = workers.lines().stream()
                .filter(line -> !links.getOrDefault(line.worker(), MeasuredLinks.UNKNOWN)
                        .hasSlowUplink())
                .filter(line -> workers.hasSlowLink(line) || isOfLinks && standsOut(line, workers))
                .max(Comparator.comparingDouble(line -> line.get(Field.LINK_BUSY_SHARE)))
                .map(line -> new Verdict(Cause.SLOW_LINK, line.worker()));
        if (ofOne.isPresent() || !Double.isFinite(processors)) {
            return ofOne;
        }
        boolean isStar = round.onlyHost() == 0 && Set.copyOf(hosts.values()).size() > 2;
        Cause ofLinks = isStar ? Cause.FIRST_LINK : Cause.LINKS;
        Cause other = processors > rates.roundTrip() ? Cause.PROCESSOR : Cause.ROUND_TRIP;
        return Optional.of(new Verdict(isOfLinks ? ofLinks : other, NOBODY));
    }

    private double transfer(ChosenRound round, MeasuredLinks rates) {
        return workersOnLink(round.onlyHost()) * round.bits() / rates.slowest();
    }

    /** The workers beside the only server use no link. */
    private boolean usesLink(Host host, int onlyHost) {
        return host != null && !host.equals(hosts.get(onlyHost));
    }

    /** The most workers of one machine. */
    private int workersOnLink(int onlyHost) {
        return hosts.values().stream()
                .filter(host -> usesLink(host, onlyHost))
                .mapToInt(host -> Collections.frequency(hosts.values(), host))
                .max()
                .orElse(0);
    }

    /** A busy computer blurs the times in transit, so the measured rates count, too. A machine that has just returned has fetched the model. */
    private boolean standsOut(LoopProgress.Line line, LoopProgress workers) {
        Host own = hosts.get(line.worker());
        double others = hosts.values().stream()
                .filter(host -> !host.equals(own) && Double.isFinite(host.uplink))
                .mapToDouble(Host::uplink)
                .min()
                .orElse(0);
        return MeasuredLinks.isSlow(own.uplink, others)
                || line.isWarm()
                        && line.get(Field.LINK_BUSY_SHARE)
                                > BUSIER * workers.medianOfOthers(line, Field.LINK_BUSY_SHARE);
    }

    private static String rounded(double value) {
        return String.format(Locale.ROOT, value < 0.1 ? "%.3f" : value < 9.95 ? "%.2g" : "%.0f", value);
    }
}
