package laconic.command.rehearsal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalDouble;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.report.directory.IncidentMark;
import laconic.report.directory.RunDirectory;

/** The demonstration's crash: kills a machine, starts it again once the run has noticed, and narrates that. Times are those of the run. */
final class Crash implements Rehearsal.Watcher {

    /** The share of the steps after which the machine is killed. A return takes long on a slow link, so the crash comes early. */
    private static final double KILLED_AFTER = 0.2;

    private final Rehearsal rehearsal;
    private final String machine;
    private final Path directory;
    private OptionalDouble killed = OptionalDouble.empty();
    private OptionalDouble lost = OptionalDouble.empty();
    private OptionalDouble returned = OptionalDouble.empty();

    Crash(Rehearsal rehearsal, String machine, Path directory) {
        this.rehearsal = rehearsal;
        this.machine = machine;
        this.directory = directory;
    }

    String machine() {
        return machine;
    }

    OptionalDouble killed() {
        return killed;
    }

    OptionalDouble returned() {
        return returned;
    }

    @Override
    public void look() throws IOException {
        if (killed.isEmpty()) {
            killIfDue();
        } else if (lost.isEmpty()) {
            lost = firstAfter(killed.getAsDouble(), "worker_lost");
            if (lost.isPresent()) {
                narrate("The others train on. Starting machine " + machine + " again, with the same command.");
                rehearsal.join(machine);
            }
        } else if (returned.isEmpty()) {
            returned = firstAfter(lost.getAsDouble(), "worker_returned");
            returned.ifPresent(any -> narrate("Machine " + machine + " is back in the run."));
        }
    }

    private void killIfDue() throws IOException {
        LoopProgress progress = RunDirectory.progress(directory);
        if (progress.max(Field.DONE) >= KILLED_AFTER) {
            narrate("Killing machine " + machine + " with SIGKILL.");
            rehearsal.kill(machine);
            killed = OptionalDouble.of(progress.max(Field.TIME_S));
        }
    }

    private OptionalDouble firstAfter(double seconds, String kind) throws IOException {
        Path incidents = directory.resolve("incidents.csv");
        if (!Files.exists(incidents)) {
            return OptionalDouble.empty();
        }
        return IncidentMark.read(incidents).stream()
                .filter(each -> each.kind().equals(kind) && each.timeS() >= seconds)
                .mapToDouble(IncidentMark::timeS)
                .min();
    }

    private void narrate(String sentence) {
        rehearsal.screen().say(">>> " + sentence);
    }
}
