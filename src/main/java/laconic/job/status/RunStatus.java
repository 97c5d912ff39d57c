package laconic.job.status;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import laconic.experiment.BadInputException;
import laconic.node.event.Gpus;

/**
 * One machine's view of its run. The components are the fields of {@code laconic status --json}. An unknown value is null.
 *
 * @param waitsFor completes "the run waits for"; null unless it waits
 * @param progress the leader's progress line
 * @param limit what keeps the exchange from being faster
 * @param leader null if another machine answers, or if the run has no leader
 * @param removed the names whose tokens are revoked
 * @param beforeElection whether the run has never had a leader, and so has no directory
 */
public record RunStatus(
        String name,
        State state,
        String waitsFor,
        String progress,
        Long step,
        Double epoch,
        Double loss,
        Double secondsLeft,
        String limit,
        Leader leader,
        List<Machine> machines,
        List<String> removed,
        List<String> warnings,
        boolean beforeElection) {

    static final ObjectMapper JSON = new ObjectMapper()
            .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /** An enum whose constants are words for the user. */
    public interface Word {
        String name();

        @JsonValue
        default String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public enum State implements Word {
        WAITING,
        /** All machines are there, and their scripts start. */
        STARTING,
        TRAINING,
        ENDING
    }

    public enum Role implements Word {
        LEADER,
        STANDBY,
        WORKER
    }

    public enum Presence implements Word {
        /** It trains nothing, or its script has reported no step yet. */
        CONNECTED,
        TRAINING,
        LOST,
        /** Its command has ended, because it cannot take part as it is set up. */
        REFUSED,
        /** It receives its files, or installs its packages. */
        PREPARING;

        public boolean isAbsent() {
            return this != CONNECTED && this != TRAINING;
        }
    }

    /** @param directory the run directory, on that machine */
    public record Leader(String name, String address, long term, String directory) {}

    /**
     * @param site null without {@code site=}
     * @param hasOwnToken whether {@code laconic remove} can revoke its token
     * @param paused whether it takes no step now, so that its step is an old one
     * @param stepShare its share of all machines' recent steps
     * @param cause why it is refused, or what it prepares; null in any other state
     */
    public record Machine(
            String name,
            String site,
            String address,
            Role role,
            Presence state,
            boolean hasOwnToken,
            List<Integer> workers,
            Long step,
            boolean paused,
            Double stepShare,
            Double loss,
            Long memoryBytes,
            List<Gpus.Gpu> gpus,
            String cause) {

        public Machine {
            gpus = gpus == null ? List.of() : gpus;
        }
    }

    /**
     * The first worker of the machine or site with this name.
     *
     * @throws BadInputException if there is none
     */
    public int workerOf(String wanted) {
        List<Machine> named = machines.stream()
                .filter(each -> wanted.equals(each.name) || wanted.equals(each.site))
                .toList();
        if (named.isEmpty()) {
            throw new BadInputException(
                    removed.contains(wanted)
                            ? wanted + " was removed; workers.csv in the run directory has its former number"
                            : "the run has no machine or site " + wanted + "; its machines are "
                                    + machines.stream().map(Machine::name).collect(Collectors.joining(", ")));
        }
        return named.stream()
                .flatMap(each -> each.workers.stream())
                .findFirst()
                .orElseThrow(
                        () -> new BadInputException(wanted + " has no worker now; laconic status shows its state"));
    }

    public static RunStatus read(InputStream in) throws IOException {
        return JSON.readValue(in, RunStatus.class);
    }

    public String json() {
        return JSON.valueToTree(this).toString();
    }
}
