package laconic.script.channel;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import laconic.script.message.ScriptExit;

/** Records a script's errors across restarts, and decides whether to restart it. External signals count only after the run's end. */
public final class ScriptErrors {

    /** Linux's exit codes for SIGILL, SIGABRT, SIGBUS, SIGFPE and SIGSEGV: crashes, as opposed to external signals. */
    private static final Set<Integer> CRASHES = Set.of(132, 134, 135, 136, 139);

    /** What a machine lacks, and a restart does not bring. */
    private static final Pattern OF_SET_UP = Pattern.compile(
            "\\b(FileNotFound|Permission|ModuleNotFound|Import|Memory)Error|(?i:out ?of ?memory)|has not travelled|is missing there");

    private int count;
    private boolean hasFailedToStart;
    private boolean hasExitedEarly;
    private int firstCode;
    /** The current process's error; null for none. */
    private ProcessException last;

    private String refusal;

    private void add(ProcessException error) {
        if (error.code() != 0) {
            count++;
            last = error;
            noteCode(error.code());
        }
    }

    public synchronized void onErrorReply(ProcessException error) {
        add(error);
        refusal = refusal == null && error.code() == ScriptExit.REFUSED ? error.getMessage() : refusal;
    }

    /** Records a failure before the first round as a refusal, since a restart would fail too. */
    public synchronized void onStartFailure(ProcessException error) {
        hasFailedToStart = true;
        onErrorReply(new ProcessException(error.getMessage(), error.output(), ScriptExit.REFUSED));
    }

    /** Records that a process disconnected or timed out during the run. */
    public synchronized void onProcessLost(ProcessSource source, String why) {
        int code = source.exitCode();
        if (code != 0 && (!source.wasKilled() || CRASHES.contains(code))) {
            add(new ProcessException(why, source.output(), code));
        }
        hasExitedEarly |= code == 0 && source.canRestart() && !source.isAlive();
    }

    /** Whether a process exited with 0 during the run, as by {@code os._exit}. The script then counts as finished. */
    public synchronized boolean hasExitedEarly() {
        return hasExitedEarly;
    }

    /** Records how a process exited after it received the final model. */
    public synchronized void onExit(ProcessSource source) {
        String how = source.describeExit();
        if (source.exitCode() != 0) {
            List<String> output = source.output();
            String error = output.isEmpty() ? how : how + ": " + MissingFile.withAdvice(MissingFile.lineIn(output));
            last = new ProcessException(error, output, source.exitCode());
            noteCode(source.exitCode());
        }
    }

    private void noteCode(int code) {
        firstCode = firstCode == 0 ? code : firstCode;
    }

    /** Clears the current error, after a new process has completed a round. */
    public synchronized void onRecovery() {
        last = null;
    }

    public synchronized boolean isFailing() {
        return last != null;
    }

    /** @throws ProcessException the last error, if the script was refused or has failed more than {@code restarts} times */
    public synchronized void checkRestart(int restarts) {
        if (last != null && (count > restarts || refusal != null)) {
            throw last;
        }
    }

    /** Whether the script has failed, and {@link #checkRestart} allows another start. */
    public synchronized boolean mayRestart(int restarts) {
        return last != null && count <= restarts && refusal == null;
    }

    /** Why Laconic cannot train the script; null if it can. */
    public synchronized String refusal() {
        return refusal;
    }

    /**
     * For a script that has taken no step: its error, if that is this machine's own; else null.
     *
     * @param doOthersTrain whether the script works on another machine. One error may then still be chance
     */
    public synchronized ProcessException ofSetUp(boolean doOthersTrain) {
        boolean isOwn = last != null
                && refusal == null
                && (OF_SET_UP.matcher(last.getMessage()).find() || doOthersTrain && count > 1);
        return isOwn || hasFailedToStart ? last : null;
    }

    /** The script's error, if it misses a file that has stayed on the sharing machine; else null. */
    public synchronized ProcessException ofMissingFile() {
        return last != null && MissingFile.hasStayed(last.getMessage(), count > 1) ? last : null;
    }

    public synchronized ScriptExit toExit() {
        return new ScriptExit(firstCode, last == null ? "" : last.getMessage());
    }
}
