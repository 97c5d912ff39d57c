package laconic.process.channel;

import java.util.List;
import java.util.Set;

/** Records a script's errors across restarts, and decides whether to restart it. External signals count only after the run's end. */
public final class ScriptErrors {

    /** Linux's exit codes for SIGILL, SIGABRT, SIGBUS, SIGFPE and SIGSEGV: crashes, as opposed to external signals. */
    private static final Set<Integer> CRASHES = Set.of(132, 134, 135, 136, 139);

    private int count;
    private boolean exitedEarly;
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

    public synchronized void answered(ProcessException error) {
        add(error);
        refusal = refusal == null && error.code() == ScriptExit.REFUSED ? error.getMessage() : refusal;
    }

    /** Records a failure before the first round as a refusal, since a restart would fail too. */
    public synchronized void beforeTraining(ProcessException error) {
        answered(new ProcessException(error.getMessage(), error.output(), ScriptExit.REFUSED));
    }

    /** Records that a process disconnected or timed out during the run. */
    public synchronized void gone(ProcessSource origin, String why) {
        int code = origin.exitCode();
        if (code != 0 && (!origin.killed() || CRASHES.contains(code))) {
            add(new ProcessException(why, origin.output(), code));
        }
        exitedEarly |= code == 0 && origin.renews() && !origin.alive();
    }

    /** Whether a process exited with 0 during the run, as by {@code os._exit}. The script then counts as finished. */
    public synchronized boolean exitedEarly() {
        return exitedEarly;
    }

    /** Records how a process exited after it received the final model. */
    public synchronized void exited(ProcessSource origin) {
        String how = origin.ending();
        if (origin.exitCode() != 0) {
            List<String> output = origin.output();
            String error = output.isEmpty() ? how : how + ": " + output.get(output.size() - 1);
            last = new ProcessException(error, output, origin.exitCode());
            noteCode(origin.exitCode());
        }
    }

    private void noteCode(int code) {
        firstCode = firstCode == 0 ? code : firstCode;
    }

    /** Clears the current error, after a new process has completed a round. */
    public synchronized void recovered() {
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

    /** Why Laconic cannot train the script; null if it can. */
    public synchronized String refusal() {
        return refusal;
    }

    public synchronized ScriptExit ending() {
        return new ScriptExit(firstCode, last == null ? "" : last.getMessage());
    }
}
