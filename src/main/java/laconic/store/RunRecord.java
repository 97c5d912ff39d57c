package laconic.store;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import laconic.compat.EarlierRecord;
import laconic.node.event.RunEvent.WentBack;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a folder with checkpoints knows of its run: the command, the state, and the successor. Each machine has the record in its {@link
 * WorkerFolders}. The run directory has it too, because that directory may move to another machine.
 *
 * <p>A run gets a successor in two ways. {@code --new} {@link #replaceBy replaces} it by another run. {@code --continue} gives it another
 * first machine, and the former ones {@link #hasLeft have no claim} to its checkpoints.
 */
public record RunRecord(Path folder) {

    public static final String FILE = "record";

    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");

    /** {@link #begin} leads from any state to {@code BEGUN}, and an end of the command leads on. */
    public enum State {
        /** The run trains, or has failed. */
        BEGUN,
        /** A signal, or an error after the training, has stopped the run, with a checkpoint. */
        STOPPED,
        /** A signal has stopped the run, without time for a checkpoint. */
        INTERRUPTED,
        FINISHED,
        /** Finished on a permanent cluster. */
        RETIRED,
        /** The checkpoints are deleted. */
        REMOVED;

        public static State ofStop(boolean hasCheckpoint) {
            return hasCheckpoint ? STOPPED : INTERRUPTED;
        }

        public boolean isOver() {
            return this == FINISHED || this == RETIRED || this == REMOVED;
        }
    }

    /**
     * A command of {@code laconic join}. What an earlier release has not stored is empty.
     *
     * @param training the options, the name of the file, and the script's arguments, in one line
     * @param project the absolute path of that file
     */
    public record Command(String members, boolean continues, String training, String project) {}

    public State state() {
        return state(read());
    }

    private static State state(Properties fields) {
        return State.valueOf(fields.getProperty("state", State.BEGUN.name()));
    }

    /** Why the workers of a continued run return to their checkpoint; null after the run's end. */
    public WentBack.After returnsAfter() {
        return switch (state()) {
            case STOPPED -> WentBack.After.ORDERLY_STOP;
            case INTERRUPTED -> WentBack.After.HASTY_STOP;
            case BEGUN -> get("failed").equals("true") ? WentBack.After.FAILURE : WentBack.After.LOSS;
            default -> null;
        };
    }

    /** The command has ended the run with an error. A killed command cannot say so. */
    public void markFailed() {
        write(Map.of("failed", "true"));
    }

    /** Takes over how another record's last command has ended. */
    public void endAs(RunRecord other) {
        enter(other.state());
        write(Map.of("failed", other.get("failed")));
    }

    public Command command() {
        return new Command(get("members"), get("continues").equals("true"), get("training"), get("project"));
    }

    /** In a run directory, as the command gives it. Beside the workers' checkpoints, as the script has completed it. */
    public String experiment() {
        return get("experiment");
    }

    /** The run directory that {@code --new} has begun in place of this one; empty for none. */
    public String successor() {
        return get("successor");
    }

    /** The name of the run's first machine, which follows from the token's key. Earlier releases leave it empty. */
    public String first() {
        return firsts().get(0);
    }

    /** The newest first. The last name is the empty one. */
    private List<String> firsts() {
        return List.of(get("firsts").split(" ", -1));
    }

    /** Whether the run has had this first machine, and has gone on with another. */
    public boolean hasLeft(String first) {
        return firsts().indexOf(first) > 0;
    }

    /** Whether a former first machine may still have a directory of this run. */
    boolean wasContinued() {
        return command().continues() || firsts().size() > 2;
    }

    /** Whether the command that has begun the run still runs on this machine. */
    public boolean isRunning() {
        long written = folder.resolve(FILE).toFile().lastModified();
        return state() == State.BEGUN
                && List.of("", ThisHost.name()).contains(get("host")) // Earlier releases name no host.
                && get("process").matches("\\d{1,18}")
                && ProcessHandle.of(Long.parseLong(get("process")))
                        .flatMap(process -> process.info().startInstant())
                        .filter(start -> start.toEpochMilli() <= written)
                        .isPresent();
    }

    /** Whether the settings may follow from the script's text, as in releases before d744de27. */
    public boolean followsScriptText() {
        return get("follows-script-text").equals("true");
    }

    /** False in the run directory of a command with {@code --no-training}. */
    public boolean firstTrains() {
        return !get("no-training").equals("true");
    }

    public void markNoTraining() {
        write(Map.of("no-training", "true"));
    }

    public void describe(Command command, String experiment) {
        write(Map.of(
                "members", command.members,
                "continues", Boolean.toString(command.continues),
                "training", command.training,
                "project", command.project,
                "experiment", experiment));
    }

    /** This process takes part in the run, under that first machine. */
    public void begin(String first) {
        List<String> firsts = new ArrayList<>(firsts());
        firsts.remove(first);
        firsts.add(0, first);
        String process = Long.toString(ProcessHandle.current().pid());
        write(Map.of(
                "state",
                State.BEGUN.name(),
                "failed",
                "false",
                "firsts",
                String.join(" ", firsts),
                "process",
                process,
                "host",
                ThisHost.name()));
    }

    public void enter(State state) {
        write(Map.of("state", state.name()));
    }

    /** Notes the checkpoint of a stop, and the step that its user has read. */
    public void noteStop(long round, long step) {
        write(Map.of("stop", round + " " + step));
    }

    /** The round and the step of the last {@link #noteStop}; empty for none. */
    public List<Long> lastStop() {
        return get("stop").matches("\\d{1,18} \\d{1,18}")
                ? Stream.of(get("stop").split(" ")).map(Long::valueOf).toList()
                : List.of();
    }

    /** Notes in which folder {@link CheckpointFolders} would make the run's spare one. */
    public void noteSpareParent(Path parent) {
        write(Map.of("spare-in", parent.toAbsolutePath().toString()));
    }

    /** The run's spare folder, if there is one now. */
    public Optional<Path> spare() {
        return Optional.of(get("spare-in"))
                .filter(parent -> !parent.isEmpty())
                .map(parent -> CheckpointFolders.spareOf(folder, Path.of(parent)))
                .filter(Files::isDirectory);
    }

    public void replaceBy(Path directory) {
        write(Map.of("successor", directory.toString()));
    }

    private String get(String key) {
        return read().getProperty(key, "");
    }

    /** A damaged record counts as that of an unknown, unfinished run. So nothing is deleted. */
    private Properties read() {
        Path file = folder.resolve(FILE);
        try {
            if (!Files.exists(file)) {
                return EarlierRecord.read(folder);
            }
            Properties fields = new Properties();
            fields.load(new StringReader(CheckedFile.text(file)));
            state(fields);
            return fields;
        } catch (CheckpointException | IllegalArgumentException e) {
            DamagedFiles.name(file);
        } catch (IOException e) {
            LOG.warn("the run's record in {} cannot be read: {}", folder, e.toString());
        }
        return new Properties();
    }

    private void write(Map<String, String> changes) {
        Properties fields = read();
        fields.putAll(changes);
        try {
            StringWriter text = new StringWriter();
            fields.store(text, null);
            CheckedFile.write(folder.resolve(FILE), text.toString());
        } catch (IOException e) { // The checkpoints beside the record fail too, and the run warns of that.
            LOG.info("the run's record in {} cannot be written: {}", folder, e.toString());
        }
    }
}
