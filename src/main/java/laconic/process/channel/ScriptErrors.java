package laconic.process.channel;

import java.util.List;
import java.util.Set;

/** The errors of one worker's script, over all its processes. A signal from elsewhere is no error of the script, unless the run is over. */
public final class ScriptErrors {

    /** The exit codes of SIGILL, SIGABRT, SIGBUS, SIGFPE and SIGSEGV on Linux, which a process brings on itself. */
    private static final Set<Integer> CRASHES = Set.of(132, 134, 135, 136, 139);

    private int count;
    private boolean exitedEarly;
    private int firstCode;
    /** Of the present process; null while it has none. */
    private ProcessException last;

    private String refusal;

    private void add(ProcessException error) {
        if (error.code() != 0) {
            count++;
            last = error;
            noteCode(error.code());
        }
    }

    /** A process has answered with an error. */
    public synchronized void answered(ProcessException error) {
        add(error);
        refusal = refusal == null && error.code() == ScriptExit.REFUSED ? error.getMessage() : refusal;
    }

    /** The first process has not come to its first round, so none will. */
    public synchronized void beforeTraining(ProcessException error) {
        answered(new ProcessException(error.getMessage(), error.output(), ScriptExit.REFUSED));
    }

    /** A process has hung up during the run, or was given up. */
    public synchronized void gone(ProcessSource origin, String why) {
        int code = origin.exitCode();
        if (code != 0 && (!origin.killed() || CRASHES.contains(code))) {
            add(new ProcessException(why, origin.output(), code));
        }
        exitedEarly |= code == 0 && origin.renews() && !origin.alive();
    }

    /** Whether a process has exited with 0 during the run, as by {@code os._exit}: its script is over. */
    public synchronized boolean exitedEarly() {
        return exitedEarly;
    }

    /** A process has had the run's model, and the time to exit. */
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

    /** A new process has taken a round's steps. */
    public synchronized void recovered() {
        last = null;
    }

    public synchronized boolean isFailing() {
        return last != null;
    }

    /** @throws ProcessException the last error, if the script has failed more often than so many restarts allow, or was refused */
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
