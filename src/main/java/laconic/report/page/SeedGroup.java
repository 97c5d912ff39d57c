package laconic.report.page;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import laconic.report.directory.Run;

/**
 * A group of runs that differ only in their seed, and so share one curve or table row.
 *
 * @param label unique among the groups
 * @param members their indices in the list of runs, ascending, at least one
 * @param style of their curve
 */
public record SeedGroup(String label, List<Integer> members, CurveStyle style) {

    /**
     * Groups runs, in order of first appearance. A repeated run counts once. Another result with the same seed gets a further group,
     * because its script may have been edited.
     */
    public static List<SeedGroup> of(List<Run> runs) {
        Map<String, List<Integer>> members = new LinkedHashMap<>();
        Map<String, List<Run>> ofSeeds = new HashMap<>();
        for (int i = 0; i < runs.size(); i++) {
            Run run = runs.get(i);
            String identity = identity(run);
            List<Run> earlier = ofSeeds.computeIfAbsent(run.seed() + "\n" + identity, key -> new ArrayList<>());
            if (earlier.stream().noneMatch(each -> isRepeat(each, run))) {
                members.computeIfAbsent(earlier.size() + "\n" + identity, key -> new ArrayList<>())
                        .add(i);
                earlier.add(run);
            }
        }
        List<String> names = Comparison.names(runs);
        List<CurveStyle> styles = CurveStyle.ofMethods(members.values().stream()
                .map(group -> runs.get(group.get(0)).method())
                .toList());
        List<SeedGroup> groups = new ArrayList<>();
        Set<String> labels = new HashSet<>();
        for (List<Integer> group : members.values()) {
            String name = names.get(group.get(0));
            String label = name;
            for (int k = 2; !labels.add(label); k++) {
                label = name + ", no. " + k;
            }
            groups.add(new SeedGroup(label, group, styles.get(groups.size())));
        }
        return groups;
    }

    private static boolean isRepeat(Run one, Run other) {
        Object digest = one.summary().get("digest");
        return digest != null && digest.equals(other.summary().get("digest"));
    }

    /** Everything but the seed and what was computed from it: digests, and numbers of more digits than a person writes. */
    private static String identity(Run run) {
        String text = RunDifferences.withoutComputed(run.experiment())
                .replaceAll("#.*|//.*", "")
                .replaceAll("(?m)^\\s*(seed|optimum)\\s*=.*$", "")
                .replaceAll("\"[0-9a-f]{16}\"|" + RunDifferences.LONG_FRACTION, "?");
        return run.name() + "\n" + run.method() + "\n" + text;
    }
}
