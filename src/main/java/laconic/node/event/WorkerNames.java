package laconic.node.event;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

    /** A single worker, not the first of a list. A sentence in which a machine "runs" or "ran" a worker has that machine's name. */
    private static final Pattern NUMBERED =
            Pattern.compile("(?<!runs |which ran )\\b(?:[Ww]orker|[Pp]eer) (\\d{1,9})\\b(?!(?:[-.,]|, | to )\\d)");

    /** As in "workers 1, 2 and 4". In "workers 1, 2, 3 and 5 more" the last number is a count. */
    private static final Pattern LISTED =
            Pattern.compile("(?<=\\b(?:[Ww]orkers|[Pp]eers) )\\d{1,9}(?:(?:, | and )\\d{1,9}\\b(?! more|[-.]\\d))+");

    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final Pattern NUMBERED_SITE = Pattern.compile("\\bsite \\d");

    /**
     * @param machine null if all workers run in one process
     * @param site null without {@code site=}
     */
    public record Name(String machine, String site) {

        /** The site's name, or else the machine's. */
        public String shown() {
            return site == null ? machine : site;
        }
    }

    /** As {@link #of}, but also the name of a machine that has all workers. */
    public Optional<String> known(int worker) {
        return Optional.ofNullable(byWorker.get(worker)).map(Name::shown);
    }

    /** Such as "1 (gpu-b)". */
    private String withNumber(int worker) {
        return worker + (of(worker) == null ? "" : " (" + of(worker) + ")");
    }

    /** For a curve or a row: the name, with the number only if the name has several workers. Without a name it is "worker 1". */
    public String label(int worker) {
        Optional<String> name = known(worker);
        long alike =
                byWorker.keySet().stream().map(this::known).filter(name::equals).count();
        return name.filter(any -> alike == 1).orElse("worker " + withNumber(worker));
    }

    /** Sums the workers' shares by their sites or machines. Empty if a worker has no name, or if one name has all of several workers. */
    public Map<String, Double> sum(Map<Integer, Double> shares) {
        Map<String, Double> sums = new LinkedHashMap<>();
        shares.forEach((worker, share) -> sums.merge(known(worker).orElse(""), share, Double::sum));
        return sums.containsKey("") || sums.size() == 1 && shares.size() > 1 ? Map.of() : sums;
    }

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
        return LISTED.matcher(inSingles(sentence))
                .replaceAll(list -> Matcher.quoteReplacement(NUMBER.matcher(list.group())
                        .replaceAll(found -> Matcher.quoteReplacement(withNumber(Integer.parseInt(found.group()))))));
    }

    private String inSingles(String sentence) {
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

    /** The event's text with names. A script's output stays as it is. */
    public String in(RunEvent event) {
        return switch (event) {
            case RunEvent.PaceSetter it
            when of(it.worker()) != null -> in(new RunEvent.PaceSetter(it.worker(), "", it.share()).text());
            case RunEvent.Trouble _, RunEvent.News _, RunEvent.Refused _ -> in(event.text());
            default -> event.text();
        };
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
