package laconic.actor.web;

import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import laconic.actor.protocol.Addresses;
import laconic.network.routing.MemberNames;
import laconic.report.metrics.LiveRun;

/**
 * A member's web dashboard, which shows the cluster's members and the newest run without Prometheus. It consists of static files at
 * {@code /}, which poll {@code /live.json} every second. A server shows its own run; other members show the last status that it sent.
 */
public final class LivePage {

    /** Why a member is absent. */
    public enum Away {
        UNREACHABLE,
        /** Removed because it stayed unreachable. */
        LOST,
        /** Left the cluster gracefully. */
        LEFT
    }

    private record Absence(String role, Away why, long since) {}

    private static final int ABSENCES_MAX = 20;
    private static final String JSON = "application/json";

    private final String role;
    private final String version;
    private volatile LiveRun own = new LiveRun();
    private final long started = System.nanoTime();
    private volatile String runStatus;
    private volatile Cluster cluster;
    /** The absent members by address, the oldest first. */
    private final Map<String, Absence> absences = new LinkedHashMap<>();

    public LivePage(String role, String version) {
        this.role = role;
        this.version = version;
    }

    /** Shows a run of this process. */
    public void show(LiveRun run) {
        own = run;
    }

    /** The run of this process that is shown. */
    public LiveRun run() {
        return own;
    }

    /** Shows the status of a run, as JSON from the server. */
    public void status(String run) {
        runStatus = run;
    }

    /** Sets the cluster whose members are shown. */
    public void of(Cluster of) {
        cluster = of;
    }

    /** Marks a member as absent. If it was unreachable before, the absence counts from then. */
    public synchronized void away(Member member, Away why) {
        String address = Addresses.hostPort(member);
        Absence before = absences.remove(address);
        long since = before == null ? System.nanoTime() : before.since;
        absences.put(address, new Absence(role(member), why, since));
        if (absences.size() > ABSENCES_MAX) {
            absences.remove(absences.keySet().iterator().next());
        }
    }

    /** Marks a member as reachable again. */
    public synchronized void back(Member member) {
        absences.remove(Addresses.hostPort(member));
    }

    /** Clears the absence that a new member replaces: the one at its address, or else that of a removed member with the same role. */
    public synchronized void joined(Member member) {
        if (absences.remove(Addresses.hostPort(member)) == null) {
            absences.entrySet().stream()
                    .filter(each -> each.getValue().why != Away.UNREACHABLE
                            && each.getValue().role.equals(role(member)))
                    .findFirst()
                    .map(Map.Entry::getKey)
                    .ifPresent(absences::remove);
        }
    }

    /**
     * The page's resources, by URL path.
     *
     * @param job gives {@code /job.json}, on a machine of a run by token
     */
    public Map<String, MemberPages.Content> contents(Optional<Supplier<String>> job) {
        Map<String, MemberPages.Content> contents = new LinkedHashMap<>();
        addStatic(contents, "/", "live.html", "text/html; charset=utf-8");
        addStatic(contents, "/live.css", "live.css", "text/css; charset=utf-8");
        addStatic(contents, "/live.js", "live.js", "text/javascript; charset=utf-8");
        addStatic(contents, "/graph.js", "graph.js", "text/javascript; charset=utf-8");
        contents.put("/live.json", new MemberPages.Content(JSON, () -> json(job.isPresent())));
        job.ifPresent(each -> contents.put("/job.json", new MemberPages.Content(JSON, each)));
        return contents;
    }

    private static void addStatic(Map<String, MemberPages.Content> contents, String path, String file, String type) {
        try (InputStream in = LivePage.class.getResourceAsStream("/laconic/web/" + file)) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            contents.put(path, new MemberPages.Content(type, () -> text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String json(boolean hasJob) {
        Map<String, Object> all = new LinkedHashMap<>();
        Map<String, Object> node = new LinkedHashMap<>();
        node.put("role", role);
        node.put("version", version);
        node.put("uptime", (System.nanoTime() - started) / 1e9);
        node.put("has_job", hasJob);
        all.put("node", node);
        all.put("members", members(node));
        all.put("run", runStatus == null ? own.view() : new RawValue(runStatus));
        return new POJONode(all).toString();
    }

    private List<Map<String, Object>> members(Map<String, Object> node) {
        List<Map<String, Object>> members = new ArrayList<>();
        if (cluster == null) {
            return members;
        }
        node.put("address", Addresses.hostPort(cluster.selfMember()));
        ClusterEvent.CurrentClusterState state = cluster.state();
        for (Member member : state.getMembers()) {
            boolean reachable = !state.getUnreachable().contains(member);
            String status = member.status().toString().toLowerCase(Locale.ROOT);
            Map<String, Object> row = row(Addresses.hostPort(member), role(member), status, reachable);
            row.put("self", member.uniqueAddress().equals(cluster.selfUniqueAddress()));
            members.add(row);
        }
        synchronized (this) {
            absences.forEach((address, absence) -> {
                String status = absence.why.name().toLowerCase(Locale.ROOT);
                Map<String, Object> row = members.stream()
                        .filter(each -> each.get("address").equals(address))
                        .findFirst()
                        .orElse(null);
                if (row == null) {
                    row = row(address, absence.role, status, false);
                    members.add(row);
                }
                row.put("away", (System.nanoTime() - absence.since) / 1e9);
            });
        }
        members.sort(Comparator.comparing(row -> row.get("role") + " " + row.get("address")));
        return members;
    }

    private static Map<String, Object> row(String address, String role, String status, boolean reachable) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("address", address);
        row.put("name", MemberNames.readable(address));
        row.put("role", role);
        row.put("status", status);
        row.put("reachable", reachable);
        return row;
    }

    private static String role(Member member) {
        return member.getRoles().stream()
                .filter(it -> !it.startsWith("dc-"))
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /** A run's status as JSON. */
    public static String json(LiveRun run) {
        return new POJONode(run.view()).toString();
    }
}
