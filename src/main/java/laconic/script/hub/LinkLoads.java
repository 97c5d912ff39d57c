package laconic.script.hub;

import static laconic.script.hub.Advice.named;
import static laconic.script.hub.Advice.percent;
import static laconic.script.hub.Advice.rate;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import laconic.node.event.MeasuredLinks;
import laconic.script.hub.Advice.Cause;

/** Compares each machine's traffic with the rates of its link, and says which links are the full ones. */
final class LinkLoads {

    /**
     * One direction of a link, in bits a second.
     *
     * @param rate NaN if unknown; infinite if the direction has never been full, or holds nobody up
     */
    private record Direction(double traffic, double rate) {

        /** An unknown link counts as half full. Only a full processor then leads by enough. */
        double load() {
            return traffic == 0 ? 0 : Double.isNaN(rate) ? Limits.HIGH : Math.min(1, traffic / rate);
        }

        String figures() {
            return Advice.rounded(Math.min(traffic, rate) / 1e6) + " of " + Advice.rate(rate);
        }
    }

    /** @param worker the machine's first */
    private record Link(int worker, boolean serves, Direction up, Direction down) {

        boolean isUpFuller() {
            return up.load() >= down.load();
        }

        Direction fuller() {
            return isUpFuller() ? up : down;
        }

        Direction emptier() {
            return isUpFuller() ? down : up;
        }

        boolean isEven() {
            return Limits.LEAD * emptier().load() > fuller().load();
        }
    }

    private final List<Link> links;
    private final double seriesShare;

    /** @param seriesShare of the emptier direction's load, which adds to the fuller one's because the directions work by turns */
    LinkLoads(List<Workload> workers, Map<Integer, MeasuredLinks> measured, double seriesShare) {
        this.seriesShare = seriesShare;
        links = workers.stream()
                .collect(Collectors.groupingBy(
                        each -> Optional.ofNullable(each.machine()), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(own -> link(own, measured.getOrDefault(own.getFirst().worker(), MeasuredLinks.UNKNOWN)))
                .toList();
    }

    /** A machine with a slow uplink sends less, so no round waits for that uplink. */
    private static Link link(List<Workload> workers, MeasuredLinks rates) {
        double up =
                rates.hasSlowUplink() ? Double.POSITIVE_INFINITY : rates.own().up();
        double down = rates.own().down();
        return new Link(
                workers.getFirst().worker(),
                workers.stream().anyMatch(Workload::serves),
                new Direction(workers.stream().mapToDouble(Workload::sent).sum(), up),
                new Direction(workers.stream().mapToDouble(Workload::received).sum(), down));
    }

    /** That of the fullest link. */
    double load() {
        return load(fullest(links));
    }

    private double load(Link link) {
        double added = addsUp(link) ? seriesShare * link.emptier().load() : 0;
        return Math.min(1, link.fuller().load() + added);
    }

    private boolean addsUp(Link link) {
        return seriesShare > 0 && Double.isFinite(link.up.rate) && Double.isFinite(link.down.rate);
    }

    private Link fullest(List<Link> some) {
        return Collections.max(some, Comparator.comparingDouble(this::load));
    }

    /** Call it only if the fullest link is the limit. */
    Advice advice() {
        double highest = load();
        List<Link> full = links.stream()
                .filter(each -> Limits.WIDE_LEAD * load(each) > highest)
                .toList();
        List<Link> servers = links.stream().filter(Link::serves).toList();
        if (links.size() == 2) {
            return ofPair(fullest(links));
        }
        if (full.size() == 1) {
            return ofOne(full.getFirst());
        }
        if (servers.size() == 1 && full.contains(servers.getFirst())) {
            return ofStar(servers.getFirst());
        }
        String subject = full.size() == links.size()
                ? "All links"
                : "The links of " + named(full.stream().map(Link::worker).toList());
        return new Advice(
                Cause.LINKS,
                List.of(),
                "%s limit this run: the fullest %s. Get faster links, or train fewer parameters."
                        .formatted(subject, evidence(fullest(full))));
    }

    /** Nothing shows at which end such a link is narrow. */
    private Advice ofPair(Link link) {
        int other = links.get(1 - links.indexOf(link)).worker;
        String ends = link.isEven()
                ? "between worker " + links.getFirst().worker + " and worker " + links.getLast().worker
                : "from worker %s to worker %s"
                        .formatted(link.isUpFuller() ? link.worker : other, link.isUpFuller() ? other : link.worker);
        return new Advice(
                Cause.LINKS,
                List.of(),
                "The link %s limits this run: it %s. Get a faster link, or train fewer parameters."
                        .formatted(ends, evidence(link)));
    }

    /** The others' traffic passes the server's link at the same time. So their links seem full if that link is, and the reverse. */
    private Advice ofStar(Link server) {
        return new Advice(
                Cause.FIRST_LINK,
                List.of(),
                "The links to the server, at worker %s, limit this run: together they carry %s, and are busy for %s of the time. %s"
                        .formatted(
                                server.worker,
                                rate(server.fuller().traffic),
                                percent(load(server)),
                                "If the server's own line is no faster, let more machines serve the model with --listen."));
    }

    private Advice ofOne(Link link) {
        String direction = link.isEven() ? "link" : link.isUpFuller() ? "uplink" : "downlink";
        return new Advice(
                Cause.SLOW_LINK,
                List.of(link.worker),
                "The %s of worker %s limits this run: it %s. %s. Give that machine a faster %s."
                        .formatted(direction, link.worker, evidence(link), others(link), direction));
    }

    private String evidence(Link link) {
        String inTurns = ", and one direction or the other is busy for " + percent(load(link)) + " of the time";
        return "carries " + link.fuller().figures() + (addsUp(link) ? inTurns : "");
    }

    private String others(Link link) {
        Link next = fullest(links.stream().filter(each -> each != link).toList());
        return load(next) == 0 || Double.isNaN(next.fuller().rate)
                ? "No other link is known to be full"
                : "No other link is more than " + percent(load(next)) + " full";
    }
}
