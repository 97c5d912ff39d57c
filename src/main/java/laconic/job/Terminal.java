package laconic.job;

/** What this machine's user reads. */
public interface Terminal {

    void notice(String sentence);

    /** Says why the command is about to fail. */
    void error(Failure failure);
}
