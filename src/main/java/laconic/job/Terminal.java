package laconic.job;

import java.util.function.Consumer;

/** What this machine's user reads. */
public interface Terminal {

    void notice(String sentence);

    /** Says why the command is about to fail. */
    void error(Failure failure);

    /** Gives each notice to a log, too. An error stays here, because it may quote a site's rows. */
    default Terminal copyingTo(Consumer<String> log) {
        Terminal own = this;
        return new Terminal() {
            @Override
            public void notice(String sentence) {
                own.notice(sentence);
                log.accept(sentence);
            }

            @Override
            public void error(Failure failure) {
                own.error(failure);
            }
        };
    }
}
