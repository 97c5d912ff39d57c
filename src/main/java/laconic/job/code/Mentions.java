package laconic.job.code;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a module, a settings file or a command may refer to, by its text alone.
 *
 * @param words possible paths or dotted names, in their order. A {@code *} stands for a part that the code computes
 * @param imports dotted names. A relative one begins with dots
 * @param settingsFolders folders from which Hydra composes its settings
 * @param changesPath whether the code may import from the folders that it names
 */
record Mentions(SequencedSet<String> words, List<String> imports, List<String> settingsFolders, boolean changesPath) {

    private static final int MAX_WORD = 300;

    /** How far from a name this looks for the call that takes it. */
    private static final int CONTEXT = 80;

    private static final Pattern COMMENT_OR_STRING =
            Pattern.compile("#.*|(?s:\"\"\".*?\"\"\"|'''.*?''')|(?<short>" + Texts.QUOTED + ")");

    private static final Pattern IMPORT =
            Pattern.compile("(?U)\\b(?:from\\s+([\\w.]+?)\\s*)?\\bimport\\b[ \\t]*(\\([^)]*+\\)|[^\\n;]*+)");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{[^{}\\n]*+}|%[sd]");
    private static final Pattern WRITES_AFTER =
            Pattern.compile("[)\\s]*+(?:(?:,|\\.open\\()\\s*+(?:mode\\s*=\\s*)?[\"'][wax][bt+]*[\"']|\\.write_)");
    private static final Pattern WRITES_BEFORE = Pattern.compile("\\b(?:to_(?:json|yaml)\\w*|save\\w*)\\([^()\\n]*\\z");
    private static final Pattern IMPORTS_BEFORE = Pattern.compile("(?:import_module|__import__)\\(\\s*f?\\z");
    private static final Pattern FOLDER_BEFORE = Pattern.compile("config_(?:path|dir)[\"']?\\s*[=:]\\s*\\z");
    private static final Pattern NAME_BEFORE = Pattern.compile("config_name\\s*=\\s*\\z");
    private static final Pattern FOLDER_OPTION = Pattern.compile("--config-(path|dir)|-c[pd]");
    private static final Pattern INCLUDE = Pattern.compile("\\binclude\\s+(?:\\w+\\()*\"([^\"]+)\"");

    private Mentions(boolean changesPath) {
        this(new LinkedHashSet<>(), new ArrayList<>(), new ArrayList<>(), changesPath);
    }

    /** Comments, docstrings and names that the code writes to do not count. */
    static Mentions ofPython(String source) {
        String code = COMMENT_OR_STRING.matcher(source).replaceAll(" ").replaceAll("\\\\\\r?\\n", " ");
        Mentions mentions = new Mentions(code.contains("sys.path") || code.contains("addsitedir"));
        IMPORT.matcher(code).results().forEach(each -> mentions.addImport(each.group(1), each.group(2)));
        boolean usesHydra = code.contains("hydra");
        for (Matcher string = COMMENT_OR_STRING.matcher(source); string.find(); ) {
            if (string.group("short") == null) {
                continue;
            }
            String before = source.substring(Math.max(0, string.start() - CONTEXT), string.start());
            String after = source.substring(string.end(), Math.min(source.length(), string.end() + CONTEXT));
            if (!WRITES_AFTER.matcher(after).lookingAt()
                    && !WRITES_BEFORE.matcher(before).find()) {
                mentions.addString(source.substring(string.start() + 1, string.end() - 1), before, usesHydra);
            }
        }
        return mentions;
    }

    private void addImport(String from, String names) {
        for (String each : names.replaceAll("[()]", "").split(",")) {
            String name = each.strip().split("\\s")[0];
            if (from == null) {
                imports.add(name);
            } else {
                imports.add(name.equals("*") ? from : from.endsWith(".") ? from + name : from + "." + name);
            }
        }
    }

    private void addString(String string, String before, boolean usesHydra) {
        String word = PLACEHOLDER.matcher(string).replaceAll("*");
        add(word);
        if (word.startsWith("--") && word.contains("=")) {
            add(word.substring(word.indexOf('=') + 1));
        }
        if (IMPORTS_BEFORE.matcher(before).find()) {
            imports.add(word.endsWith(".") ? word + "*" : word);
        }
        if (usesHydra && (FOLDER_BEFORE.matcher(before).find() || FileKinds.isCalledSettings(word))) {
            settingsFolders.add(word);
        }
        if (usesHydra && NAME_BEFORE.matcher(before).find()) {
            add(word + ".yaml");
        }
    }

    static Mentions ofSettings(String content) {
        String text = Texts.withoutComments(content);
        Mentions mentions = new Mentions(false);
        Texts.words(Texts.VARIABLE.matcher(text).replaceAll("*")).forEach(mentions::add);
        INCLUDE.matcher(text).results().forEach(each -> mentions.add(each.group(1) + ".conf"));
        return mentions;
    }

    static Mentions ofCommand(List<String> arguments) {
        Mentions mentions = new Mentions(false);
        String previous = "";
        for (String argument : arguments) {
            // A path may have spaces.
            mentions.add(argument);
            mentions.add(argument.substring(argument.indexOf('=') + 1));
            for (String word : Texts.words(argument.replace("$RANK", "*"))) {
                mentions.add(word);
                if (FOLDER_OPTION.matcher(previous).matches()) {
                    mentions.settingsFolders.add(word);
                }
                previous = word;
            }
        }
        return mentions;
    }

    private void add(String word) {
        // In "{root}/conf/a.yaml" the first part is some folder of the project.
        String path = word.startsWith("*/") ? word.substring(2) : word;
        if (!path.isBlank() && path.length() <= MAX_WORD) {
            words.add(path);
        }
    }
}
