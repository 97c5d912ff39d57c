package laconic.process;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * The time-outs that a busy machine can exceed. {@code laconic-timeouts.conf} has their defaults, and says what each waits for. Tests, and
 * owners of overloaded machines, change them as in {@code LACONIC_TIMEOUTS="heartbeat = 60s, reply = 2m"}.
 */
public record Timeouts(
        Duration connect,
        Duration handshake,
        Duration heartbeat,
        Duration leader,
        Duration reply,
        Duration disk,
        Duration checkpoint,
        Duration nextMember,
        Duration lateMember,
        Duration formerMembers,
        Duration survivors,
        Duration advice,
        Duration lock,
        Duration lastTurn,
        Duration handover,
        Duration openRound,
        Duration modelFile,
        Duration scriptExit,
        Duration dismissal,
        Duration shutdown) {

    public static final String VARIABLE = "LACONIC_TIMEOUTS";

    static final Duration SHORTEST = Duration.ofSeconds(1);
    static final Duration LONGEST = Duration.ofDays(1);

    private static Timeouts current;

    /**
     * The time-outs of this process.
     *
     * @throws IllegalArgumentException with a sentence for the user, if the variable has a mistake
     */
    public static synchronized Timeouts current() {
        if (current == null) {
            current = parse(System.getenv().getOrDefault(VARIABLE, ""));
        }
        return current;
    }

    static Timeouts parse(String changes) {
        Config all = withDefaults(changes);
        return new Timeouts(
                duration(all, "connect"),
                duration(all, "handshake"),
                duration(all, "heartbeat"),
                duration(all, "leader"),
                duration(all, "reply"),
                duration(all, "disk"),
                duration(all, "checkpoint"),
                duration(all, "next-member"),
                duration(all, "late-member"),
                duration(all, "former-members"),
                duration(all, "survivors"),
                duration(all, "advice"),
                duration(all, "lock"),
                duration(all, "last-turn"),
                duration(all, "handover"),
                duration(all, "open-round"),
                duration(all, "model-file"),
                duration(all, "script-exit"),
                duration(all, "dismissal"),
                duration(all, "shutdown"));
    }

    /** A time-out as sockets take it. */
    public static int millis(Duration timeout) {
        return Math.toIntExact(timeout.toMillis());
    }

    private static Config withDefaults(String changes) {
        Config defaults = ConfigFactory.parseResources(Timeouts.class, "/laconic-timeouts.conf");
        Config given;
        try {
            given = ConfigFactory.parseString(changes).resolve();
        } catch (ConfigException e) {
            throw new IllegalArgumentException(
                    VARIABLE + " cannot be read; write it as in \"heartbeat = 60s, reply = 2m\"", e);
        }
        Set<String> names = new TreeSet<>(defaults.root().keySet());
        for (String name : given.root().keySet()) {
            if (!names.contains(name)) {
                throw new IllegalArgumentException(
                        VARIABLE + " has the unknown name " + name + "; the time-outs are " + String.join(", ", names));
            }
        }
        return given.withFallback(defaults);
    }

    private static Duration duration(Config all, String name) {
        Duration value;
        try {
            value = all.getDuration(name);
        } catch (ConfigException e) {
            throw refusal(all, name);
        }
        if (value.compareTo(SHORTEST) < 0 || value.compareTo(LONGEST) > 0) {
            throw refusal(all, name);
        }
        return value;
    }

    private static IllegalArgumentException refusal(Config all, String name) {
        return new IllegalArgumentException(VARIABLE + " has " + name + " = "
                + all.root().get(name).unwrapped() + "; give a duration with the unit s, m, h or d, from 1s to 1d");
    }
}
