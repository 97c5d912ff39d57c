package laconic.command;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import laconic.experiment.BadInputException;
import laconic.experiment.Catalogue;
import laconic.experiment.Entry;
import laconic.experiment.Key;
import laconic.experiment.Preset;
import laconic.process.ExitCodes;
import laconic.report.JsonLine;
import laconic.research.claims.Claim;
import laconic.research.claims.Claims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code laconic list}: prints the available methods, compressors, topologies and problems, with their keys. */
@Command(name = "list", description = "Lists what experiment files can name, with keys and papers.")
final class ListCommand extends JsonCommand {

    private static final String CLAIMS = "claims";

    @Parameters(
            arity = "0..*",
            paramLabel = "SECTION",
            description =
                    "methods, presets, compressors, topologies, weights, problems, schedules, experiments or claims; by "
                            + "default all. A preset's name after presets prints only that preset.")
    private List<String> names = new ArrayList<>();

    @Override
    public Integer call() {
        PrintWriter out = out();
        List<String> presets = takePresets();
        List<Catalogue.Section> sections = names.isEmpty()
                ? List.of(Catalogue.Section.values())
                : names.stream()
                        .filter(name -> !name.equals(CLAIMS))
                        .map(ListCommand::section)
                        .toList();
        for (Catalogue.Section section : sections) {
            List<? extends Entry<?>> entries = Catalogue.entries(section).stream()
                    .filter(entry ->
                            section != Catalogue.Section.PRESETS || presets.isEmpty() || presets.contains(entry.name()))
                    .toList();
            if (json) {
                for (Entry<?> entry : entries) {
                    out.println(JsonLine.of(object(section, entry)));
                }
            } else {
                out.print(text(section, entries));
            }
        }
        if (names.isEmpty() || names.contains(CLAIMS)) {
            claims(out);
        }
        return ExitCodes.DONE;
    }

    /** Removes the presets' names from the arguments, and returns them. */
    private List<String> takePresets() {
        if (!names.contains(name(Catalogue.Section.PRESETS))) {
            return List.of();
        }
        List<String> presets = names.stream()
                .flatMap(name -> Preset.named(name).stream())
                .map(Preset::name)
                .toList();
        names.removeIf(name -> Preset.named(name).isPresent());
        return presets;
    }

    private void claims(PrintWriter out) {
        out.print(json ? "" : "CLAIMS\n");
        for (Claim claim : Claims.ALL) {
            if (json) {
                Map<String, Object> object = new LinkedHashMap<>();
                object.put("section", CLAIMS);
                object.put("name", claim.name());
                object.put("kind", claim.group());
                object.put("summary", claim.statement());
                object.put("paper", claim.source());
                out.println(JsonLine.of(object));
            } else {
                out.println("  " + claim.name() + " (" + claim.group() + ")\n    " + claim.statement() + "\n    "
                        + claim.source());
            }
        }
    }

    private static Catalogue.Section section(String name) {
        List<String> all =
                Arrays.stream(Catalogue.Section.values()).map(ListCommand::name).toList();
        if (!all.contains(name)) {
            throw new BadInputException(
                    "list " + name + " is not allowed; it must be one of " + String.join(", ", all) + ", " + CLAIMS);
        }
        return Catalogue.Section.values()[all.indexOf(name)];
    }

    private static String name(Catalogue.Section section) {
        return section.name().toLowerCase(Locale.ROOT);
    }

    private static Map<String, Object> object(Catalogue.Section section, Entry<?> entry) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("section", name(section));
        object.put("name", entry.name());
        object.put("kind", entry.kind());
        object.put("summary", entry.summary());
        object.put("paper", entry.source());
        object.put("parameters", entry.keys().stream().map(ListCommand::object).toList());
        object.put("example", entry.example());
        return object;
    }

    private static Map<String, String> object(Key<?> key) {
        Map<String, String> object = new LinkedHashMap<>();
        object.put("name", key.name());
        object.put("allowed", key.kind().allowed());
        object.put("default", key.defaultText());
        object.put("meaning", key.meaning());
        return object;
    }

    private static String text(Catalogue.Section section, List<? extends Entry<?>> entries) {
        int width =
                entries.stream().mapToInt(entry -> entry.name().length()).max().orElse(0);
        String indent = " ".repeat(width + 4);
        StringBuilder text = new StringBuilder(name(section).toUpperCase(Locale.ROOT)).append('\n');
        for (Entry<?> entry : entries) {
            text.append(("  %-" + width + "s  %s\n").formatted(entry.name(), entry.summary()));
            if (!entry.source().isEmpty()) {
                text.append(indent).append(entry.source()).append('\n');
            }
            if (section == Catalogue.Section.PRESETS) {
                text.append(entry.example().indent(indent.length()));
            }
            if (!entry.keys().isEmpty()) {
                text.append(indent)
                        .append(entry.keys().stream()
                                .map(key -> key.name() + " (" + key.defaultText() + ")")
                                .collect(Collectors.joining(", ")))
                        .append('\n');
            }
        }
        return text.append('\n').toString();
    }
}
