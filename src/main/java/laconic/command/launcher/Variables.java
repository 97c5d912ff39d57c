package laconic.command.launcher;

import java.util.Map;
import java.util.Optional;
import laconic.experiment.BadInputException;

/** A process's environment. A blank variable counts as absent, because templates leave such variables behind. */
public final class Variables {

    private final Map<String, String> values;

    public Variables(Map<String, String> values) {
        this.values = values;
    }

    public Optional<String> find(String name) {
        return Optional.ofNullable(values.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    public boolean has(String name) {
        return find(name).isPresent();
    }

    String text(String name) {
        return find(name).orElseThrow(() -> refused(name + " is not set"));
    }

    long number(String name) {
        if (!text(name).matches("[0-9]{1,18}")) {
            throw unfit(name, "a number");
        }
        return Long.parseLong(text(name));
    }

    BadInputException unfit(String name, String expected) {
        return refused(name + " is \"" + text(name) + "\", which is not " + expected);
    }

    private static BadInputException refused(String why) {
        return new BadInputException(
                "the launcher's variable " + why + "; name the machines with --leaders HOST:PORT,... and --members N");
    }
}
