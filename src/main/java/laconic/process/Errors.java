package laconic.process;

import java.util.List;

/** The errors of one worker's script, over all its processes. A signal from elsewhere is no error of the script, unless the run is over. */
final class Errors {

    private int count;
    private int firstCode;
    /** Of the present process; null while it has none. */
    private ProcessException last;

    private String refusal;

    /** A process has answered with an error. */
    synchronized void add(ProcessException error) {
        if (error.code() != 0) {
            count++;
            last = error;
            noteCode(error.code());
            refusal = refusal == null && error.code() == Ending.REFUSED ? error.getMessage() : refusal;
        }
    }

    /** The first process has not come to its first round, so none will. */
    synchronized void beforeTraining(ProcessException error) {
        add(new ProcessException(error.getMessage(), error.output(), Ending.REFUSED));
    }

    /** A process has hung up during the run. */
    synchronized void gone(Origin origin) {
        if (!origin.killed()) {
            noteCode(origin.exitCode());
        }
    }

    /** A process has had the run's model, and the time to exit. */
    synchronized void exited(Origin origin) {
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
    synchronized void recovered() {
        last = null;
    }

    synchronized boolean isFailing() {
        return last != null;
    }

    /** @throws ProcessException the last error, if the script has failed more often than so many restarts allow, or was refused */
    synchronized void checkRestart(int restarts) {
        if (count > restarts || last.code() == Ending.REFUSED) {
            throw last;
        }
    }

    /** Why Laconic cannot train the script; null if it can. */
    synchronized String refusal() {
        return refusal;
    }

    synchronized Ending ending() {
        return new Ending(firstCode, last == null ? "" : last.getMessage());
    }
}
