package laconic.command.option;

import java.util.List;
import laconic.experiment.BadInputException;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** The overrides that an option stands for. Nobody has typed them, so an error about one of them names the option. */
public final class ImpliedOverrides {

    private ImpliedOverrides() {}

    public static Exception asTyped(Exception error, CommandLine command) {
        if (!(error instanceof BadInputException bad) || bad.place() == null) {
            return error;
        }
        ParseResult typed = command.getParseResult();
        String text = named(bad.getMessage(), typed, "--gossip", "local\\.steps=auto|topology\\.type=[\\w-]+");
        text = named(text, typed, "--method", "preset=[\\w-]+|local\\.steps=auto");
        if (typed.originalArgs().stream().noneMatch(each -> each.matches("(--set=)?workers(-min)?=.*"))) {
            text = named(text, typed, "--members", "workers(-min)?=\\d+");
            text = named(text, typed, "--machines", "workers=\\d+");
        }
        return text.equals(bad.getMessage()) ? error : new BadInputException(text, bad);
    }

    private static String named(String text, ParseResult typed, String option, String overrides) {
        if (!typed.hasMatchedOption(option)) {
            return text;
        }
        List<String> values = typed.matchedOption(option).originalStringValues();
        return text.replaceAll("--set (" + overrides + ")", option + " " + values.getLast());
    }
}
