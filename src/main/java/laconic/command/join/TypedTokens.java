package laconic.command.join;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import laconic.experiment.BadInputException;
import laconic.network.ClusterException;
import laconic.network.auth.Token;

/** Checks the tokens of a command line before it is parsed, because errors repeat the words that they do not understand. */
public final class TypedTokens {

    private static final String OPTION = "--token";

    /** The launcher moves a token into that variable, and leaves this word, because {@code ps} shows a command's words to all users. */
    private static final String MOVED = "$" + JoinPlace.TOKEN_VARIABLE;

    /** Also matches a token that has lost its first letter, or much of its end. */
    private static final Pattern TOKEN = Pattern.compile("(?i:l?ac)\\d_(?=[\\w-]*[A-Z])[\\w-]{30,}");

    private TypedTokens() {}

    /** The words as they were typed. Each token among them is whole, and is the value of {@code --token}. */
    public static String[] checked(String[] given, Map<String, String> variables) throws ClusterException {
        String[] words = given.clone();
        for (int at = 0; at < words.length; at++) {
            boolean isValue = at > 0 && words[at - 1].equals(OPTION);
            if (isValue && words[at].equals(MOVED)) {
                words[at] = variables.getOrDefault(JoinPlace.TOKEN_VARIABLE, "");
            }
            String word = words[at];
            if (!TOKEN.matcher(word).find()) {
                continue;
            }
            if (!isValue && !word.startsWith(OPTION + "=")) {
                throw misplaced(
                        word.startsWith(OPTION) ? "is not parted from --token by a plain space" : "lacks --token");
            }
            Token.parse(isValue ? word : word.substring(OPTION.length() + 1));
        }
        return words;
    }

    static void refuseAmong(List<String> scriptArguments) {
        if (scriptArguments.stream().anyMatch(word -> TOKEN.matcher(word).find())) {
            throw misplaced("stands after the script's name");
        }
    }

    private static BadInputException misplaced(String fault) {
        return new BadInputException("the token in this command " + fault + "; write " + JoinPlace.TOKEN_VARIABLE
                + "=TOKEN before the word laconic, or --token TOKEN among the command's first options");
    }
}
