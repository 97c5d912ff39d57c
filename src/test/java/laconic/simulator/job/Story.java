package laconic.simulator.job;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** What has happened in one simulated job, and its first violation. A future would swallow an exception, so a violation is only noted. */
final class Story {

    private record Line(long nanos, String who, String what) {}

    private final Clock clock;
    private final List<Line> lines = new ArrayList<>();
    private final Set<Episode> episodes = EnumSet.noneOf(Episode.class);
    private Consumer<Episode> listener = episode -> {};
    private String violation;

    Story(Clock clock) {
        this.clock = clock;
    }

    void listen(Consumer<Episode> to) {
        listener = to;
    }

    void tell(Object who, String what) {
        lines.add(new Line(clock.now(), who.toString(), what));
    }

    void tell(Object who, Episode episode, String detail) {
        tell(who, episode + " " + detail);
        episodes.add(episode);
        listener.accept(episode);
    }

    Set<Episode> episodes() {
        return episodes;
    }

    void require(boolean holds, String otherwise) {
        if (!holds && violation == null) {
            violation = otherwise;
            tell("VIOLATION", otherwise);
        }
    }

    void violate(String what, Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        Arrays.stream(cause.getStackTrace()).limit(10).forEach(frame -> tell("at", frame.toString()));
        require(false, what + " " + cause);
    }

    /** Null if all is well. */
    String violation() {
        return violation;
    }

    @Override
    public String toString() {
        return lines.stream()
                .map(each -> String.format(Locale.ROOT, "%9.3f %s: %s", each.nanos / 1e9, each.who, each.what))
                .collect(Collectors.joining("\n"));
    }
}
