package laconic.job.leader;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import laconic.job.status.Attendee;
import laconic.job.status.MachineNames;
import laconic.network.routing.MemberNames;
import laconic.node.Report;
import laconic.node.event.RunEvent;
import laconic.node.event.WorkerNames;

/** Knows which machine a member or a worker is, and whether the owner has removed that machine. The hub and the cluster know neither. */
final class Attendance {

    private static final int SEEN_MAX = 4096;

    private final ServerAccess access;

    private record Connection(String tag, long started) {}

    /** The newest ones, also if they have ended. A member may be lost after its machine has come back as another process. */
    private final SequencedMap<Connection, Attendee> seen = new LinkedHashMap<>();

    /** By worker, the tag of its machine under this hub. */
    private final Map<Integer, String> workers = new HashMap<>();

    private IntFunction<Optional<String>> former = worker -> Optional.empty();
    private boolean lacksRemoved;

    Attendance(ServerAccess access) {
        this.access = access;
    }

    /**
     * @param names by worker, its last machine under the earlier hubs
     * @param withoutRemoved whether the run goes on with fewer machines, because some were removed
     */
    synchronized void recall(IntFunction<Optional<String>> names, boolean withoutRemoved) {
        former = names;
        lacksRemoved = withoutRemoved;
    }

    /** The connected machines with distinct names, this one first. */
    synchronized List<Attendee> here() {
        List<Attendee> all = access.attendees();
        all.forEach(each -> seen.putLast(new Connection(each.tag(), each.started()), each));
        while (seen.size() > SEEN_MAX) {
            seen.pollFirstEntry();
        }
        return access.names().distinguish(all);
    }

    synchronized String nameOf(String member) {
        return tagOf(member).map(access.names()::of).orElseGet(() -> MemberNames.readable(member));
    }

    synchronized boolean isRemoved(String member) {
        return tagOf(member).filter(this::isOfRemoved).isPresent();
    }

    private Optional<String> tagOf(String member) {
        here();
        return seen.values().stream()
                .filter(each -> each.has(member))
                .findFirst()
                .map(Attendee::tag);
    }

    private boolean isOfRemoved(String tag) {
        return access.removed().contains(MachineNames.ownName(tag));
    }

    /** After a restart the others move up, so the number that stays free may have been that of a present machine. */
    private synchronized boolean isRemoved(int worker) {
        if (workers.containsKey(worker)) {
            return isOfRemoved(workers.get(worker));
        }
        return former.apply(worker)
                .filter(name -> isOfRemoved(name)
                        || lacksRemoved
                                && here().stream().anyMatch(each -> each.name().equals(name)))
                .isPresent();
    }

    /** As {@link laconic.actor.host.Program.Assembler#named}. */
    Report named(Report report) {
        return switch (report) {
            case Report.Script(int worker, long round, WorkerNames tags) ->
                new Report.Script(worker, round, named(tags));
            case Report.Script(int worker, long round, RunEvent.SliceLost lost)
            when isRemoved(lost.before()) -> new Report.Script(worker, round, lost.afterRemoval());
            case Report.Incident it when it.isLoss() && isRemoved(it.node()) -> it.asRemoval();
            default -> report;
        };
    }

    private synchronized WorkerNames named(WorkerNames tags) {
        here();
        Map<Integer, WorkerNames.Name> names = new TreeMap<>(tags.byWorker());
        tags.byWorker().forEach((worker, name) -> {
            if (name.machine() != null) {
                workers.put(worker, name.machine());
                names.put(worker, new WorkerNames.Name(access.names().of(name.machine()), name.site()));
            }
        });
        return new WorkerNames(names);
    }
}
