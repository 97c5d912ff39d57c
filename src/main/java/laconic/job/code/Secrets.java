package laconic.job.code;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Recognises keys, credentials, invitations and tokens, by the name of a file or by its content. */
final class Secrets {

    private static final int CHUNK_BYTES = 1 << 20;

    /** Longer than any secret, so that none hides between two chunks. */
    private static final int OVERLAP = 4096;

    /** What editors, browsers and people add to the name of a copy. */
    private static final Pattern COPY =
            Pattern.compile("^#|[~#]+$|\\.(bak|old|orig|save|backup|tmp)$| ?\\(\\d+\\)| copy\\b");

    private static final String WORDS =
            "secrets?|credentials?|creds|passwords?|passwd|(api|access|private|secret)[_-]?keys?"
                    + "|(hf|huggingface|hub|wandb|github|gh|openai|api|access|auth|refresh)[_-](tokens?|key)";

    private static final String TEXT = "(\\.(json|ya?ml|toml|ini|cfg|conf|csv|txt|sh|xml|properties|pickle))?";

    /** For a module the word must end the name, because {@code secret_sharing.py} is plain code. */
    private static final Pattern NAME = Pattern.compile(String.join(
            "|",
            ".*\\.(pem|key|p12|pfx|jks|keystore|ppk|env|kdbx)",
            "id_(rsa|dsa|ecdsa|ed25519).*",
            "(.*[._-])?(" + WORDS + ")([._-](prod|production|dev|local|staging))?(\\.py|" + TEXT + ")",
            "(secrets|credentials)[._-].*\\.(json|ya?ml|toml|ini|cfg|conf|csv|txt|sh)",
            "(client_secret|service[_-]account).*\\.json",
            "token\\.(json|ya?ml|toml|txt|pickle)|kaggle\\.json|rclone\\.conf|rootkey\\.csv|kubeconfig|_?netrc"));

    /** @param starts the secret has one of these texts. To look for them is much quicker than the pattern */
    private record Form(String words, Pattern pattern, List<String> starts) {

        Form(String words, String pattern, String... starts) {
            this(words, Pattern.compile(pattern), List.of(starts));
        }

        boolean isIn(String text) {
            return starts.stream().anyMatch(text::contains)
                    && pattern.matcher(text).find();
        }
    }

    private static final String NO_PLACEHOLDER = "(?![$<{%?!*&~\\[(|>.]|[A-Z_]+(?![\\w-])"
            + "|(?i:null|none|true|false|no|yes|pass|password|secret|token|dummy|changeme|todo|x+)(?![\\w-])"
            + "|(?i:your|my_?(?:password|token|key)\\b)|[\\w-]{0,8}(?:\\*{3}|\\.{3}))";

    private static final List<Form> FORMS = List.of(
            // A key in a string has no line end after its header. Code that only names the header has no key behind it.
            new Form(
                    "a private key",
                    "-----BEGIN [A-Z0-9 ]{0,30}PRIVATE KEY( BLOCK)?-----(\\r?\\n|(?s:.{0,200}?)[A-Za-z0-9+/]{40})",
                    "PRIVATE KEY"),
            new Form("a private key", "\\APuTTY-User-Key-File-", "PuTTY"),
            new Form(
                    "an invitation of Laconic",
                    "(?m)^# An invitation of Laconic\\.|^leaders = \\S+:\\d+\\r?\\nsecret = \\S",
                    "# An invitation",
                    "leaders = "),
            new Form("the state of a run", "\\A#laconic crc32c ", "#laconic"),
            new Form("a token of Laconic", "lac\\d_[\\w-]{66}", "lac"),
            new Form(
                    "a value of LACONIC_SECRET",
                    "LACONIC_SECRET(=[\"']?|[\"']?]?\\s*[=:,]\\s*[\"']|: +)" + NO_PLACEHOLDER + "[\\w+/-]{12}",
                    "LACONIC_SECRET"),
            new Form("a token of Hugging Face", "\\bhf_[A-Za-z0-9]{30,}\\b", "hf_"),
            new Form(
                    "a token of GitHub or GitLab",
                    "\\b(gh[pousr]_[A-Za-z0-9]{30}|github_pat_\\w{30}|glpat-[\\w-]{20})",
                    "ghp_",
                    "gho_",
                    "ghu_",
                    "ghs_",
                    "ghr_",
                    "github_pat_",
                    "glpat-"),
            new Form("a key of AWS", "(?<![\\w+/])A[KS]IA[A-Z0-9]{16}(?<!EXAMPLE)(?![\\w+/])", "AKIA", "ASIA"),
            new Form(
                    "a key of OpenAI or Anthropic",
                    "(?<![\\w-])sk-((proj|ant|svcacct|admin)-[\\w-]{20}|[A-Za-z0-9]{32})",
                    "sk-"),
            new Form(
                    "a key of Weights & Biases",
                    "wandb_v1_\\w{30}|(?i:wandb.{0,20}(key|login).{0,20})\\b[0-9a-f]{40}\\b",
                    "wandb",
                    "WANDB"),
            new Form(
                    "a key of Google",
                    "(?<![\\w+/-])(AIza[\\w-]{35}|ya29\\.[\\w-]{30}|GOCSPX-[\\w-]{20})",
                    "AIza",
                    "ya29.",
                    "GOCSPX-"),
            new Form(
                    "a token of Slack",
                    "\\bxox[abeprs]-\\d[\\w-]{15}|hooks\\.slack\\.com/services/T\\w+/B\\w+/\\w{20}",
                    "xox",
                    "hooks.slack"),
            new Form("a token of PyPI", "\\bpypi-AgE[\\w-]{40}", "pypi-AgE"));

    private static final Form ADDRESS = new Form(
            "a password in an address",
            "://[^\\s/:@\"']{0,200}+:" + NO_PLACEHOLDER + "[^\\s/@\"']{1,2000}+@\\w",
            "://");

    /** A string in triple quotes that begins a file or a block. */
    private static final Pattern DOCSTRING =
            Pattern.compile("((?:\\A|:[ \\t\\r]*+\\n)\\s*+(?:#.*+\\s*+)*+)[rR]?(\"{3}|'{3})(?s:(.*?))\\2");

    /** No password of an example, such as {@code hunter2}, has so many digits and letters. */
    private static final Pattern UNLIKE_EXAMPLE = Pattern.compile("\\b(?=\\w*?\\d)(?=\\w*?[A-Za-z])[A-Za-z0-9]{12}");

    /** {@link #KEY} is slow, and is tried only around these words. */
    private static final List<String> KEY_WORDS = List.of("passw", "key", "secret", "token");

    private static final int BEFORE_KEY_WORD = 7;
    private static final int AFTER_KEY_WORD = 40;

    /** A key such as {@code api_key}, up to its value. {@code token} alone is also a word of language models. */
    private static final Pattern KEY = Pattern.compile(
            "(?:password|passwd|(?:api|access|secret)[_-]?key|client[_-]?secret|(?:api|access|auth|hf|hub|github)[_-]?token"
                    + "|(?<vague>token|secret))[\"']?]?(?:: *str)?[ \\t]*+[:=][ \\t]*+");

    private static final Pattern QUOTED_VALUE = Pattern.compile("[\"']" + NO_PLACEHOLDER + "([^\\s\"'{]{4,}+)[\"']");
    private static final Pattern BARE_VALUE = Pattern.compile(NO_PLACEHOLDER + "([^\\s\"'{,}#]{4,}+)");
    private static final Pattern RANDOM = Pattern.compile("(?=.*\\d)(?=.*[A-Za-z])[\\w+/=.-]{20,}");

    private final List<String> ofRun;

    /** @param ofRun the literal texts of the run's secret */
    Secrets(List<String> ofRun) {
        this.ofRun = ofRun.stream()
                .filter(each -> !each.isBlank())
                .map(each -> bytewise(each.strip().getBytes(StandardCharsets.UTF_8)))
                .toList();
    }

    /** Judges the last part, of a file or of a folder. */
    static boolean isNamedSo(String name) {
        String last = FileNames.lastPart(name).toLowerCase(Locale.ROOT);
        return NAME.matcher(COPY.matcher(last).replaceAll("")).matches();
    }

    /** The kind of secret that a file holds, in words. In a binary file, this looks only at the start, and only for the run's secret. */
    Optional<String> in(String name, Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in(name, in, true);
        }
    }

    /** @param mayHavePasswords false for a corpus or a published package, which are full of examples */
    Optional<String> in(String name, InputStream in, boolean mayHavePasswords) throws IOException {
        String text = bytewise(in.readNBytes(OVERLAP));
        if (text.contains("\0")) {
            return ofRunIn(text);
        }
        while (true) {
            byte[] chunk = text.length() < OVERLAP ? new byte[0] : in.readNBytes(CHUNK_BYTES);
            String part = text + bytewise(chunk);
            Optional<String> secret =
                    keyIn(part).or(() -> mayHavePasswords ? passwordIn(name, part) : Optional.empty());
            if (secret.isPresent() || chunk.length < CHUNK_BYTES) {
                return secret;
            }
            text = part.substring(part.length() - OVERLAP);
        }
    }

    private Optional<String> keyIn(String text) {
        return ofRunIn(text)
                .or(() -> FORMS.stream()
                        .filter(form -> form.isIn(text))
                        .map(Form::words)
                        .findFirst());
    }

    private static Optional<String> passwordIn(String name, String content) {
        String text = FileKinds.isPython(name) ? withoutExamples(content) : content;
        return ADDRESS.isIn(text)
                ? Optional.of(ADDRESS.words())
                : Optional.of("a password or a key").filter(words -> assignsPassword(name, text));
    }

    private static String withoutExamples(String python) {
        return DOCSTRING
                .matcher(python)
                .replaceAll(found -> Matcher.quoteReplacement(found.group(3)
                        .lines()
                        .filter(UNLIKE_EXAMPLE.asPredicate())
                        .collect(Collectors.joining("\n", found.group(1), "\n"))));
    }

    private Optional<String> ofRunIn(String text) {
        return Optional.of("the secret of this run")
                .filter(words -> ofRun.stream().anyMatch(text::contains));
    }

    private static boolean assignsPassword(String name, String text) {
        if (!FileKinds.isPython(name) && !FileKinds.isSettings(name) && !name.endsWith(".sh")) {
            return false;
        }
        boolean needsQuotes = FileKinds.isPython(name) || FileKinds.isJson(name);
        String lower = text.toLowerCase(Locale.ROOT);
        Matcher key = KEY.matcher(lower);
        for (String word : KEY_WORDS) {
            for (int at = lower.indexOf(word); at >= 0; at = lower.indexOf(word, at + 1)) {
                key.region(Math.max(0, at - BEFORE_KEY_WORD), Math.min(lower.length(), at + AFTER_KEY_WORD));
                if (key.find() && isLiteral(text, key, needsQuotes)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isLiteral(String text, Matcher key, boolean needsQuotes) {
        Matcher value = QUOTED_VALUE.matcher(text).region(key.end(), text.length());
        boolean hasValue = value.lookingAt()
                || !needsQuotes && value.usePattern(BARE_VALUE).lookingAt();
        return hasValue
                && (key.group("vague") == null || RANDOM.matcher(value.group(1)).matches());
    }

    private static String bytewise(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
