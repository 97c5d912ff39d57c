package laconic.job.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.job.status.Refusals.Refusal;
import laconic.job.status.RunStatus.Presence;
import laconic.job.status.RunStatus.State;
import laconic.node.event.Count;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.WorkerNames;
import laconic.report.metrics.LiveRun;
import laconic.report.terminal.ProgressLine;

/**
 * Makes a {@link RunStatus} from what is in memory, so a disk that hangs delays no answer.
 *
 * @param name the experiment's
 * @param here the connected machines, this one first
 * @param preparing as {@link Announcements#recent}
 */
public record StatusMaker(
        String name, List<Attendee> here, List<String> removed, List<Refusal> refusals, Map<String, String> preparing) {

    private static final String WAITING = "waiting for ";

    /** A refused machine is still connected for a moment. */
    public StatusMaker {
        List<Attendee> connected = here;
        here = IntStream.range(0, connected.size())
                .filter(k -> k == 0 || refusals.stream().noneMatch(each -> each.isOf(connected.get(k))))
                .mapToObj(connected::get)
                .toList();
    }

    /** @param election what the election lacks; empty if another machine leads */
    public RunStatus withoutTerm(Optional<String> election, boolean beforeElection) {
        LiveRun.Snapshot none = new LiveRun().snapshot();
        return new RunStatus(
                name,
                State.WAITING,
                election.map(StatusMaker::awaitedInElection).orElse("an answer of its leader"),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                machines(none),
                removed,
                List.of(),
                beforeElection);
    }

    private static String awaitedInElection(String lack) {
        return lack.startsWith(WAITING) ? lack.substring(WAITING.length()) : "a leader: " + lack;
    }

    public RunStatus of(TermView term) {
        LiveRun.Snapshot run = term.run().snapshot();
        List<RunStatus.Machine> machines = machines(run);
        Optional<String> awaited = term.isEnding()
                ? Optional.empty()
                : term.progress().isPresent()
                        ? awaitedInRun(term.progress().get(), run, machines)
                        : awaitedAtStart(term);
        State busy = term.isEnding() ? State.ENDING : term.progress().isPresent() ? State.TRAINING : State.STARTING;
        String directory =
                term.directory().map(each -> each.toAbsolutePath().toString()).orElse(null);
        return new RunStatus(
                name,
                awaited.isPresent() ? State.WAITING : busy,
                awaited.orElse(null),
                term.progress().map(ProgressLine.Reading::text).orElse(null),
                whole(run.loops().position(Field.STEP)),
                known(run.loops().position(Field.EPOCH)),
                known(run.loops().trainLoss()),
                known(run.secondsLeft()),
                limit(run),
                new RunStatus.Leader(here.get(0).name(), term.address(), term.term(), directory),
                machines,
                removed,
                run.warnings(),
                false);
    }

    /** The hub names a limit only for the automatic settings. */
    private static String limit(LiveRun.Snapshot run) {
        return Stream.concat(run.limit().stream(), run.loops().findings().values().stream())
                .findFirst()
                .map(run.names()::in)
                .orElse(null);
    }

    private Optional<String> awaitedAtStart(TermView term) {
        long missing = term.needed() - here.stream().filter(Attendee::trains).count();
        if (missing <= 0) {
            return Optional.empty();
        }
        List<String> absent = new ArrayList<>(term.former());
        absent.removeAll(removed);
        here.forEach(each -> absent.remove(each.name()));
        // The former names of sites are not those of their machines.
        boolean areKnown = !absent.isEmpty()
                && (absent.size() == missing || absent.size() < term.former().size());
        return Optional.of(missing + " more of its " + Count.of(term.needed(), "machine")
                + (areKnown ? ": " + String.join(", ", absent) : ""));
    }

    private static Optional<String> awaitedInRun(
            ProgressLine.Reading progress, LiveRun.Snapshot run, List<RunStatus.Machine> machines) {
        List<String> lost = machines.stream()
                .filter(each -> each.state().isAbsent() && !each.workers().isEmpty())
                .map(RunStatus.Machine::name)
                .toList();
        if (!progress.standsStill() && run.wanted().isEmpty() && !run.lacksNodes()) {
            return Optional.empty();
        }
        return Stream.of(progress.awaited(), lost, run.wanted().stream().toList())
                .filter(names -> !names.isEmpty())
                .findFirst()
                .map(names -> run.names().in(String.join(", ", names)));
    }

    private List<RunStatus.Machine> machines(LiveRun.Snapshot run) {
        List<RunStatus.Machine> all =
                new ArrayList<>(here.stream().map(each -> connected(each, run)).toList());
        Set<Integer> hosted =
                all.stream().flatMap(each -> each.workers().stream()).collect(Collectors.toSet());
        Map<String, List<Integer>> lost = run.lost().stream()
                .filter(worker -> !hosted.contains(worker))
                .collect(Collectors.groupingBy(worker ->
                        nameOf(worker, run).map(WorkerNames.Name::machine).orElse("worker " + worker)));
        lost.keySet().removeAll(removed);
        all.stream().filter(each -> each.workers().isEmpty()).forEach(returning -> lost.remove(returning.name()));
        for (Refusal each : refusals) {
            if (!removed.contains(each.machine())) {
                List<Integer> workers = Objects.requireNonNullElse(lost.remove(each.machine()), List.of());
                all.add(absent(each.machine(), workers, Presence.REFUSED, each.cause(), run));
            }
        }
        preparing.forEach((machine, work) -> {
            if (!removed.contains(machine)
                    && all.stream().noneMatch(each -> each.name().equals(machine))) {
                List<Integer> workers = Objects.requireNonNullElse(lost.remove(machine), List.of());
                all.add(absent(machine, workers, Presence.PREPARING, work, run));
            }
        });
        lost.forEach((machine, workers) -> all.add(absent(machine, workers, Presence.LOST, null, run)));
        all.sort(Comparator.comparing(RunStatus.Machine::role).thenComparing(RunStatus.Machine::name));
        return all;
    }

    /** @param cause null for a lost machine */
    private static RunStatus.Machine absent(
            String name, List<Integer> workers, Presence state, String cause, LiveRun.Snapshot run) {
        return new RunStatus.Machine(
                name,
                siteOf(workers, run),
                null,
                RunStatus.Role.WORKER,
                state,
                false,
                workers,
                null,
                false,
                null,
                null,
                null,
                List.of(),
                cause);
    }

    private static RunStatus.Machine connected(Attendee machine, LiveRun.Snapshot run) {
        List<Integer> workers = run.hosts().entrySet().stream()
                .filter(member -> machine.has(member.getKey()))
                .flatMap(member -> IntStream.rangeClosed(member.getValue()[0], member.getValue()[1])
                        .boxed())
                .sorted()
                .toList();
        LoopProgress own = new LoopProgress(run.loops().lines().stream()
                .filter(line -> workers.contains(line.worker()))
                .toList());
        boolean trains = !workers.isEmpty()
                && !run.lost().containsAll(workers)
                && (run.loops().lines().isEmpty() ? run.hasRounds() : own.max(Field.STEP) > 0);
        return new RunStatus.Machine(
                machine.name(),
                siteOf(workers, run),
                machine.address(),
                machine.role(),
                trains ? Presence.TRAINING : Presence.CONNECTED,
                machine.hasOwnToken(),
                workers,
                whole(own.max(Field.STEP)),
                trains && run.paused().containsAll(workers),
                workers.stream()
                        .map(run.loops().shares()::get)
                        .filter(Objects::nonNull)
                        .reduce(Double::sum)
                        .orElse(null),
                known(own.trainLoss()),
                whole(own.max(Field.MEMORY_BYTES)),
                run.gpus().of(workers),
                null);
    }

    private static Optional<WorkerNames.Name> nameOf(int worker, LiveRun.Snapshot run) {
        return Optional.ofNullable(run.names().byWorker().get(worker));
    }

    private static String siteOf(List<Integer> workers, LiveRun.Snapshot run) {
        return workers.stream()
                .flatMap(worker -> nameOf(worker, run).stream())
                .map(WorkerNames.Name::site)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static Double known(double value) {
        return Double.isFinite(value) ? (Double) value : null;
    }

    private static Long whole(double value) {
        return Double.isFinite(value) ? (Long) Math.round(value) : null;
    }
}
