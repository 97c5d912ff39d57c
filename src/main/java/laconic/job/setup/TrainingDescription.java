package laconic.job.setup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.MemberRange;
import laconic.job.training.SourceFile;
import laconic.process.Script;

/**
 * What a member of {@code laconic join} was told to train, in a form that members compare. It has no paths and no source text.
 *
 * @param sources the script, then the files that it imports; empty without a script's file
 * @param settings the rest of the experiment, by key
 * @param overrides the {@link SharedSettings}; only the first machine of a run with a token sends any
 * @param continues whether the leader has {@code --continue}
 * @param sessionOfSites of a run with {@code data="own"} that a fixed leader continues; else null
 * @param code the hash of the code that the leader shares; null for none
 */
public record TrainingDescription(
        MemberRange members,
        List<SourceFile> sources,
        List<String> arguments,
        Map<String, String> settings,
        List<String> overrides,
        boolean continues,
        Long sessionOfSites,
        String code) {

    /** The keys that are not compared. The experiment's name is among them, because it follows the file's name. */
    private static final Set<String> LEFT_OUT = Set.of("name", "problem.script", "problem.arguments");

    private static final String GROUP = "problem.processes-per-worker";

    /** Keys whose value may be a path. A member also finds such a file by its name. */
    private static final Pattern PATHS = Pattern.compile("problem\\.(data|test|start|split-file)|.*\\.file");

    private static final ObjectMapper JSON = new ObjectMapper();

    /** @param script the experiment's on this machine; null for none */
    static TrainingDescription of(MemberRange members, Experiment experiment, Script script) {
        Map<String, String> settings = new TreeMap<>(Experiment.values(experiment.text()));
        settings.keySet().removeAll(LEFT_OUT);
        settings.replaceAll((key, value) -> PATHS.matcher(key).matches() ? value.replaceFirst(".*/", "") : value);
        return script == null
                ? new TrainingDescription(members, List.of(), List.of(), settings, List.of(), false, null, null)
                : new TrainingDescription(
                        members,
                        SourceFile.withImports(script),
                        script.arguments(),
                        settings,
                        List.of(),
                        false,
                        null,
                        null);
    }

    public static TrainingDescription parse(String text) {
        try {
            return JSON.readValue(text, TrainingDescription.class);
        } catch (JsonProcessingException e) {
            throw new BadInputException(
                    "the first machine describes its training in an unknown form: install the same release on all machines",
                    e);
        }
    }

    String text() {
        return JSON.valueToTree(this).toString();
    }

    /** The processes of each of this machine's workers, if its command names them. They may differ from the server's. */
    Optional<Integer> groupSize() {
        return Optional.ofNullable(settings.get(GROUP)).map(Integer::valueOf);
    }

    TrainingDescription withGroupSize(int processes) {
        Map<String, String> changed = new LinkedHashMap<>(settings);
        changed.put(GROUP, Integer.toString(processes));
        return new TrainingDescription(
                members, sources, arguments, changed, overrides, continues, sessionOfSites, code);
    }

    TrainingDescription asTerms(List<String> shared, boolean isContinued, Long session, String hash) {
        return new TrainingDescription(members, sources, arguments, settings, shared, isContinued, session, hash);
    }

    /** Whether both have a script, with the same content. */
    boolean hasScriptOf(TrainingDescription server) {
        return !sources.isEmpty()
                && !server.sources.isEmpty()
                && sources.get(0).digest().equals(server.sources.get(0).digest());
    }

    /** The first difference from the server's training, as a sentence that is true on both machines. */
    Optional<String> difference(TrainingDescription server) {
        return inSources(server)
                .or(() -> inArguments(server))
                .or(() -> differing("--members", members, server.members))
                .or(() -> inSetting("problem.type", server))
                .or(() -> differing("--method", settings.get("preset"), server.settings.get("preset")))
                .or(() -> inSetting("local.steps", server)) // The automatic settings change many other keys.
                .or(() -> inSettings(server));
    }

    Optional<String> inSources(TrainingDescription server) {
        if (sources.isEmpty() || server.sources.isEmpty()) {
            return Optional.empty();
        }
        if (!hasScriptOf(server)) {
            return Optional.of("the script " + sources.get(0).difference(server.sources.get(0)));
        }
        Map<String, SourceFile> own = imports();
        Map<String, SourceFile> servers = server.imports();
        for (SourceFile file : sources.subList(1, sources.size())) {
            SourceFile other = servers.get(file.name());
            if (other != null && !other.digest().equals(file.digest())) {
                return Optional.of("the script's module " + file.difference(other));
            }
        }
        if (Stream.of(own, servers).anyMatch(files -> files.values().stream().noneMatch(SourceFile::mayBeInstalled))) {
            Stream.of(own, servers).forEach(files -> files.values().removeIf(SourceFile::mayBeInstalled));
        }
        return union(own, servers).stream()
                .filter(name -> own.containsKey(name) != servers.containsKey(name))
                .findFirst()
                .map(name -> "the script's folder differs: " + name + " is " + (own.containsKey(name) ? "not" : "only")
                        + " on the first machine");
    }

    private Map<String, SourceFile> imports() {
        Map<String, SourceFile> byName = new TreeMap<>();
        sources.stream().skip(1).forEach(file -> byName.put(file.name(), file));
        return byName;
    }

    private Optional<String> inArguments(TrainingDescription server) {
        return IntStream.range(0, Math.max(arguments.size(), server.arguments.size()))
                .mapToObj(k -> differing("the script's argument " + (k + 1), argument(k), server.argument(k)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private String argument(int index) {
        return index < arguments.size() ? '"' + arguments.get(index) + '"' : null;
    }

    private Optional<String> inSettings(TrainingDescription server) {
        // A key that both have is the cause; a key that one lacks often follows from it.
        return union(settings, server.settings).stream()
                .sorted(Comparator.comparing(key -> settings.containsKey(key) != server.settings.containsKey(key)))
                .flatMap(key -> inSetting(key, server).stream())
                .findFirst();
    }

    private Optional<String> inSetting(String key, TrainingDescription server) {
        return differing("the experiment's " + key, settings.get(key), server.settings.get(key));
    }

    private static Set<String> union(Map<String, ?> one, Map<String, ?> other) {
        Set<String> keys = new TreeSet<>(one.keySet());
        keys.addAll(other.keySet());
        return keys;
    }

    private static Optional<String> differing(String what, Object own, Object servers) {
        return Objects.equals(own, servers)
                ? Optional.empty()
                : Optional.of(what + " differs: it is " + Objects.toString(own, "not given") + ", but "
                        + Objects.toString(servers, "not given") + " on the first machine");
    }
}
