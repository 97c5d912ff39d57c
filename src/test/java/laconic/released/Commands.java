package laconic.released;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import laconic.command.Cli;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lists the commands, their options and their numbers of arguments for the compatibility test. */
final class Commands {

    private static final int WORDS = 3;

    private Commands() {}

    static Set<String> lines() {
        Set<String> lines = new TreeSet<>();
        add(Cli.commands(), lines);
        Cli.commands().subcommands().values().forEach(each -> add(each.getCommandSpec(), lines));
        return lines;
    }

    private static void add(CommandSpec command, Set<String> lines) {
        String name = command.qualifiedName();
        lines.add(name);
        for (OptionSpec option : command.options()) {
            for (String each : option.names()) {
                lines.add(name + " " + each + (option.arity().max() == 0 ? "" : " VALUE"));
                if (option.completionCandidates() != null) {
                    option.completionCandidates().forEach(value -> lines.add(name + " " + each + " " + value));
                }
            }
        }
        List<String> needed = command.options().stream()
                .filter(OptionSpec::required)
                .map(OptionSpec::longestName)
                .sorted()
                .toList();
        lines.add(name + " needs " + needed);
        int least = command.positionalParameters().stream()
                .mapToInt(each -> each.arity().min())
                .sum();
        int most = command.positionalParameters().stream()
                .mapToInt(each -> Math.min(WORDS, each.arity().max()))
                .sum();
        IntStream.rangeClosed(least, most).forEach(count -> lines.add(name + " with " + count + " words"));
    }
}
