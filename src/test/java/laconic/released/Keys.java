package laconic.released;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import laconic.actor.member.MemberConfig;
import laconic.experiment.BadInputException;
import laconic.experiment.Catalogue;
import laconic.experiment.Entry;
import laconic.experiment.Key;
import laconic.experiment.Kind;
import laconic.experiment.Place;

/** Lists the keys of experiment and member files, and the sample values that each accepts, for the compatibility test. */
final class Keys {

    private static final List<String> USUAL = List.of(
            "-1",
            "0",
            "0.5",
            "1",
            "2",
            "1000",
            "true",
            "some-text",
            "10ms",
            "10 Mbit",
            "\"127.0.0.1:2551\"",
            "[1, 2]",
            "[0.5, 1]",
            "{}",
            "[\"fc.weight 10x64\"]",
            "[{ node = server, at = 1s }]",
            "[{ node = worker-0, at = 1s, back = 2s }]",
            "[{ nodes = [worker-0], way = out, at = 1s, back = 3s }]",
            "[{ nodes = [worker-0], rate = 100 kbit, at = 1s, back = 3s }]",
            "[{ nodes = [worker-0], delay = 200ms }]",
            "{ type = synthetic, rows = 60, features = 5 }");
    private static final Pattern WORD = Pattern.compile("[a-z][a-z0-9-]*");
    private static final Place PLACE = new Place("", "a test");

    private final Set<String> lines = new TreeSet<>();

    private final Set<String> released;

    /** @param released lines whose values are tried, too */
    private Keys(Set<String> released) {
        this.released = released;
    }

    static Set<String> ofExperiments(Set<String> released) {
        Keys keys = new Keys(released);
        keys.add("", Catalogue.keys());
        for (Catalogue.Section section : Catalogue.Section.values()) {
            for (Entry<?> entry : Catalogue.entries(section)) {
                String name = section.name().toLowerCase(Locale.ROOT) + " " + entry.name();
                keys.lines.add(name);
                keys.add(name + " ", entry.keys());
            }
        }
        return keys.lines;
    }

    static Set<String> ofMembers(Set<String> released) {
        Keys keys = new Keys(released);
        keys.add("", MemberConfig.KEYS);
        return keys.lines;
    }

    private void add(String before, List<Key<?>> keys) {
        lines.add(before + "needs "
                + keys.stream().filter(Key::required).map(Key::name).sorted().toList());
        for (Key<?> key : keys) {
            String name = before + key.name();
            lines.add(name);
            if (key.kind().keys().isEmpty()) {
                accepted(key.kind(), name + " = ");
            } else {
                add(name + ".", key.kind().keys());
            }
        }
    }

    private void accepted(Kind<?> kind, String before) {
        // What a text may be is said in words of which each would do.
        List<String> words = accepts(kind, "some-text")
                ? List.of()
                : WORD.matcher(kind.allowed()).results().map(MatchResult::group).toList();
        Stream<String> known =
                released.stream().filter(line -> line.startsWith(before)).map(line -> line.substring(before.length()));
        Stream.of(USUAL.stream(), words.stream(), parts(words), known)
                .flatMap(each -> each)
                .filter(value -> accepts(kind, value))
                .forEach(value -> lines.add(before + value));
    }

    /** Sections whose type is one of these words, as the catalogue's examples have them. */
    private static Stream<String> parts(List<String> words) {
        return Arrays.stream(Catalogue.Section.values())
                .flatMap(section -> Catalogue.entries(section).stream())
                .filter(entry -> words.contains(entry.name()))
                .map(entry ->
                        "{ type = " + entry.name() + (entry.example().isEmpty() ? "" : ", " + entry.example()) + " }");
    }

    private static boolean accepts(Kind<?> kind, String text) {
        ConfigValue value = ConfigFactory.parseString("value = " + text).getValue("value");
        try {
            kind.parse(value, PLACE);
            return true;
        } catch (BadInputException e) {
            return false;
        }
    }
}
