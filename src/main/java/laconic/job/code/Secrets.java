package laconic.job.code;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/** Recognises keys, credentials, invitations and tokens. */
final class Secrets {

    private static final Pattern NAME = Pattern.compile(String.join(
            "|",
            ".*\\.(pem|key|p12|pfx|jks|keystore|ppk|env)",
            "id_(rsa|dsa|ecdsa|ed25519).*",
            "(.*[._-])?(credentials?|secrets?)(\\.(json|ya?ml|toml|ini|cfg|conf|csv|txt))?",
            "(client_secret|service[_-]account).*\\.json",
            "kaggle\\.json|kubeconfig|_?netrc"));

    private static final List<Pattern> CONTENTS = List.of(
            // A key in a string has no line end after its header. Code that only names the header has no key behind it.
            Pattern.compile(
                    "-----BEGIN [A-Z0-9 ]{0,30}PRIVATE KEY( BLOCK)?-----(\\r?\\n|(?s:.{0,200}?)[A-Za-z0-9+/]{40})"),
            Pattern.compile("\\APuTTY-User-Key-File-"),
            Pattern.compile("(?m)^# An invitation of Laconic\\."),
            Pattern.compile("(?m)^leaders = \\S+:\\d+\\r?\\nsecret = \\S"),
            Pattern.compile("\\A#laconic crc32c "),
            Pattern.compile("lac[123]_[\\w-]{66}"));

    private Secrets() {}

    static boolean isNamedSo(String name) {
        return NAME.matcher(FileNames.folded(FileNames.lastPart(name))).matches();
    }

    static boolean areIn(byte[] content) {
        String text = new String(content, StandardCharsets.ISO_8859_1);
        return CONTENTS.stream().anyMatch(pattern -> pattern.matcher(text).find());
    }
}
