package laconic.job.code;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells settings from rows in the formats that hold both, such as JSON and YAML. A file counts as rows unless it shows a sign of settings.
 *
 * <p>This counts keys and bare values, and parses no format. Rows repeat their keys, or are long lists.
 */
final class Rows {

    private static final int MAX_BYTES = 100_000;
    private static final int MAX_REPEATS = 12;
    private static final int MAX_BARE_VALUES = 64;
    private static final int MAX_KEYS_WITHOUT_SIGN = 30;
    private static final int FEW_REPEATS = 3;
    private static final int FEW_VALUES = 8;

    /** A file without any word of settings may have so many keys and values. */
    private static final int MAX_UNKNOWN_VALUES = 3;

    private static final Pattern PIECE = Pattern.compile("(?:" + Texts.QUOTED + "|[^,\\n{}\\[\\]])++");
    private static final Pattern KEY = Pattern.compile("[\\s-]*+(" + Texts.QUOTED + "|[^\"':=]++)\\s*+[:=]");
    private static final Pattern SECTION = Pattern.compile("(?m)^\\[{1,2}([^\\[\\]\\n,]+)]{1,2}[ \\t\\r]*$");
    private static final Pattern LIST = Pattern.compile("\\s*+(?:%.*+\\s*+)?(?:---\\s++)?(?:\\[|-\\s)");
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    private static final String PEOPLE_AND_ROWS =
            "rows?|records?|patients?|people|persons?|customers?|subjects?|participants?|users|samples|examples|cases|visits";

    private static final Pattern LIST_OF_ROWS =
            Pattern.compile("(?i)\\b(?:" + PEOPLE_AND_ROWS + ")[\"']?\\s*+[:=]\\s*+(?:\\[|-\\s)"
                    + "|\\b(?:data|items|entries)[\"']?\\s*+[:=]\\s*+(?:\\[\\s*+[{\\[]|-\\s++(?:[{\\[-]|\\w++:))");

    private static final Pattern NAME_OF_ROWS = Pattern.compile("(?i)(?<![a-z])(?:" + PEOPLE_AND_ROWS
            + "|labels|annotations|cohorts?|splits?|results?|predictions|outcomes?)(?![a-z])");

    private static final Pattern NAME_OF_DATA = Pattern.compile("(?i)(?<![a-z])data(sets?)?(?![a-z])|\\d{3}");

    /** Settings that build objects repeat these keys. */
    private static final Pattern STRUCTURE =
            Pattern.compile("_target_|_partial_|class_path|init_args|type|params|enabled");

    /** Keys that no rows have. */
    private static final Pattern SURE_SIGN = Pattern.compile(
            "_target_|class_path|(.*[._-])?(lr|learning.?rate|batch.?size|weight.?decay|num.workers)([._-].*)?");

    /** Rows may have such a key too, but then more than once. */
    private static final Pattern SIGN = Pattern.compile(
            "(.*[._-])?(defaults|model|optim|optimi[sz](er|ation)|scheduler"
                    + "|trainer|training|epochs|max.steps|seed|hidden|layers|heads|dim|dropout|warmup|momentum|betas?|dtype|[bf]p?f?16"
                    + "|accelerator|wandb|logger|logging|lora|peft|checkpoint|tokenizer|vocab|augment(ations?)?|transforms?|dir|path)([._-].*)?");

    /** Words that settings may repeat, as for each layer or each data set. */
    private static final Pattern USUAL = words(
            "name|prob|probability|weight|size|shape|width|depth|channel|filter|unit|feature|kernel|stride|padding|dilation"
                    + "|act|activation|norm|bias|block|stage|layer|conv|head|lambda|alpha|gamma|eps|rate|ratio|factor|scale|decay"
                    + "|step|epoch|interval|every|num|min|max|mean|std|limit|range|mode|method|level|format|class|key|args|kwargs"
                    + "|split|shuffle|batch|worker|dataset|data|root|file|url|host|port|timeout|project|tag|device|loss|metric"
                    + "|monitor|threshold|init|use|debug|verbose|output|log|eval|task|version|description|distribution|value|target");

    /** Long lists that no site's rows are called. */
    private static final Pattern LONG_LIST =
            words("module|milestone|layer|classes|class.name|feature|column|dim|size|token|channel");

    private static final Pattern PERSONAL = words(
            "age|sex|gender|dob|birth|birthday|birthdate|ssn|mrn|iban|email|phone|salary|income|diagnosis|diagnoses"
                    + "|surname|(first|last|full).?name|(patient|customer|subject|person).?id");

    private final Map<String, Integer> keys = new HashMap<>();
    private int bareValues;

    /** The bare values under a key of {@link #LONG_LIST}. */
    private int listedSettings;

    private Rows(String text) {
        boolean isLongList = false;
        for (Matcher piece = PIECE.matcher(text); piece.find(); ) {
            Matcher key = KEY.matcher(piece.group());
            if (key.lookingAt()) {
                String word = key.group(1).replaceAll("[\"']", "").strip().toLowerCase(Locale.ROOT);
                keys.merge(word, 1, Integer::sum);
                isLongList = LONG_LIST.matcher(word).matches();
            } else if (piece.group().chars().anyMatch(Character::isLetterOrDigit)) {
                bareValues++;
                listedSettings += isLongList ? 1 : 0;
            }
        }
    }

    /** Matches a key that has one of these words, also in the plural or with a number. */
    private static Pattern words(String alternatives) {
        return Pattern.compile("(.*[ ._-])?(" + alternatives + ")s?\\d*([ ._-].*)?");
    }

    static boolean mayBeIn(String name, Path file, long size) {
        return size > MAX_BYTES || mayBeIn(name, Texts.read(file));
    }

    static boolean mayBeIn(String name, String content) {
        String text = Texts.VARIABLE.matcher(Texts.withoutComments(content)).replaceAll("x");
        if (!FileKinds.isJson(name) && !FileKinds.isYaml(name)) {
            text = SECTION.matcher(text).replaceAll("$1:");
        }
        return text.contains("\0")
                || LIST.matcher(text).lookingAt()
                || LIST_OF_ROWS.matcher(text).find()
                || !new Rows(text).areSettings(name);
    }

    private boolean areSettings(String name) {
        int repeats = repeats(key -> true);
        int personal = repeats(PERSONAL.asMatchPredicate());
        if (repeats > MAX_REPEATS || repeats(key -> !isKnown(key)) > FEW_REPEATS || personal > 1) {
            return false;
        }
        if (keys.keySet().stream().anyMatch(SURE_SIGN.asMatchPredicate())) {
            return bareValues - listedSettings <= MAX_BARE_VALUES;
        }
        boolean hasKnownWord = Stream.concat(keys.keySet().stream(), Stream.of(name.split("/")))
                .anyMatch(word -> isKnown(word) && !word.matches("name|data(set)?s?"));
        if (bareValues > MAX_BARE_VALUES
                || personal > 0
                || !hasKnownWord && keys.size() + bareValues > MAX_UNKNOWN_VALUES) {
            return false;
        }
        boolean hasSign = keys.keySet().stream()
                .anyMatch(key -> keys.get(key) == 1 && SIGN.matcher(key).matches());
        boolean isShort = keys.size() <= MAX_KEYS_WITHOUT_SIGN;
        boolean isFlat = isShort && repeats <= 1 && bareValues == 0;
        if (FileKinds.isCalledSettings(FileKinds.stem(name))
                || FileNames.folders(name).stream().anyMatch(FileKinds::isCalledSettings)) {
            // Settings have groups such as data/, so only the file's own name counts against it.
            boolean isSmall =
                    isShort && repeats <= (FileKinds.isJson(name) ? 1 : FEW_REPEATS) && bareValues <= FEW_VALUES;
            return isFlat || !NAME_OF_ROWS.matcher(FileKinds.stem(name)).find() && (hasSign || isSmall);
        }
        boolean isPlain = isFlat && !FileKinds.isJson(name);
        boolean isCalledData =
                NAME_OF_ROWS.matcher(name).find() || NAME_OF_DATA.matcher(name).find();
        return isCalledData ? hasSign && isPlain : hasSign || isPlain;
    }

    private static boolean isKnown(String key) {
        return key.equals("p")
                || Stream.of(STRUCTURE, SURE_SIGN, SIGN, USUAL)
                        .anyMatch(each -> each.matcher(key).matches());
    }

    /** How often the most frequent of some keys occurs. {@code p1} and {@code p2} count as one key. */
    private int repeats(Predicate<String> counted) {
        Map<String, Integer> counts = new HashMap<>();
        keys.forEach((key, count) -> {
            if (counted.test(key) && !STRUCTURE.matcher(key).matches()) {
                counts.merge(NUMBER.matcher(key).replaceAll("0"), count, Integer::sum);
            }
        });
        return counts.values().stream().max(Integer::compare).orElse(0);
    }
}
