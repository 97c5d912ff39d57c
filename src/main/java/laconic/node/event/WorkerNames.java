package laconic.node.event;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Puts the workers' names into Laconic's sentences. So a node, a script or the hub writes only "worker 1". The user reads "Lima" for a
 * named site, and else "worker 1 (gpu-b)".
 *
 * <p>The hub reports all names whenever one changes, because a machine may return with another number.
 */
public record WorkerNames(Map<Integer, Name> byWorker) implements RunEvent {

    public static final WorkerNames NONE = new WorkerNames(Map.of());

    /** A single worker, not the first of a list. A machine that "runs" a worker has just come, and its name may not be known yet. */
    private static final Pattern NUMBERED =
            Pattern.compile("(?<!runs )\\b(?:[Ww]orker|[Pp]eer) (\\d{1,9})\\b(?!(?:[-.,]|, | to )\\d)");

    private static final Pattern NUMBERED_SITE = Pattern.compile("\\bsite \\d");

    /**
     * @param machine null if all workers run in one process
     * @param site null without {@code site=}
     */
    public record Name(String machine, String site) {}

    /** The site's name. Else the machine's name, unless all workers have that name. Else null. */
    public String of(int worker) {
        Name name = byWorker.get(worker);
        if (name == null || name.site != null) {
            return name == null ? null : name.site;
        }
        boolean isDistinct = byWorker.values().stream().anyMatch(each -> !Objects.equals(each.machine, name.machine));
        return isDistinct ? name.machine : null;
    }

    /** The sentence with names. A second call changes nothing. */
    public String in(String sentence) {
        return NUMBERED.matcher(sentence).replaceAll(found -> {
            int worker = Integer.parseInt(found.group(1));
            String name = of(worker);
            String rest = sentence.substring(found.end());
            if (name == null || rest.startsWith(" (" + name + ")")) {
                return found.group();
            }
            boolean isSite = byWorker.get(worker).site != null;
            return Matcher.quoteReplacement(isSite ? name : found.group() + " (" + name + ")");
        });
    }

    /** The event's text with names. A script's output stays as it is, and so do lists of workers by their numbers. */
    public String in(RunEvent event) {
        boolean hasSingleWorkers = event instanceof RunEvent.Trouble
                || event instanceof RunEvent.Remark
                || event instanceof RunEvent.SlowUplink
                || event instanceof Limit
                || event instanceof RunEvent.Refused;
        return hasSingleWorkers ? in(event.text()) : event.text();
    }

    /** The workers whose numbers a sentence has. */
    public static List<Integer> numbersIn(String sentence) {
        return NUMBERED.matcher(sentence)
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .toList();
    }

    /** Whether a sentence says of which worker or site it speaks. */
    public boolean isAnyIn(String sentence) {
        return !numbersIn(sentence).isEmpty()
                || NUMBERED_SITE.matcher(sentence).find()
                || byWorker.values().stream()
                        .map(Name::site)
                        .filter(Objects::nonNull)
                        .map(site -> Pattern.compile("(?<!\\w)" + Pattern.quote(site) + "(?!\\w)"))
                        .anyMatch(site -> site.matcher(sentence).find());
    }
}
