package laconic.job.status;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.node.event.Gpus;
import laconic.node.event.Percentages;
import laconic.report.terminal.RemoteProgress;

/** A {@link RunStatus} for a terminal. */
public final class StatusText {

    private static final List<String> HEADER =
            List.of("machine", "address", "role", "state", "token", "worker", "step", "share", "loss", "memory", "gpu");

    private static final int WARNINGS_MAX = 3;
    private static final double GIB = 1 << 30;

    private StatusText() {}

    public static List<String> lines(RunStatus status) {
        return lines(status, Optional.empty());
    }

    /** @param page the address of this computer's live page */
    public static List<String> lines(RunStatus status, Optional<String> page) {
        List<String> lines = new ArrayList<>();
        String state = status.waitsFor() != null
                ? "waits for " + status.waitsFor()
                : "is " + status.state().word();
        lines.add("the run " + status.name() + " " + state);
        add(lines, "progress", status.progress(), text -> text);
        add(
                lines,
                "leader",
                status.leader(),
                leader -> leader.name() + " at " + leader.address() + ", in term " + leader.term());
        add(lines, "results", status.leader() == null ? null : status.leader().directory(), text -> text);
        add(lines, "page", page.orElse(null), text -> text);
        add(lines, "limit", status.limit(), text -> text);
        add(lines, "removed", status.removed().isEmpty() ? null : status.removed(), names -> String.join(", ", names));
        status.machines()
                .forEach(each -> add(lines, each.state().word(), each.cause(), cause -> each.name() + ": " + cause));
        status.warnings().stream()
                .skip(Math.max(0, status.warnings().size() - WARNINGS_MAX))
                .forEach(warning -> add(lines, "warning", warning, text -> text));
        lines.add("");
        lines.addAll(table(status.machines()));
        return lines.stream().map(RemoteProgress::printable).toList();
    }

    private static <T> void add(List<String> lines, String label, T value, Function<T, String> text) {
        if (value != null) {
            lines.add(String.format("  %-9s %s", label, text.apply(value)));
        }
    }

    private static List<String> table(List<RunStatus.Machine> machines) {
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        Map<String, Long> shares = Percentages.of(machines.stream()
                .filter(each -> each.stepShare() != null)
                .collect(Collectors.toMap(StatusText::key, RunStatus.Machine::stepShare, Double::sum)));
        machines.forEach(each -> rows.add(row(each, shares.get(key(each)))));
        boolean hasGpus = machines.stream().anyMatch(each -> !each.gpus().isEmpty());
        String format = IntStream.range(0, HEADER.size() - (hasGpus ? 0 : 1))
                .map(column -> rows.stream()
                        .mapToInt(row -> row.get(column).length())
                        .max()
                        .orElseThrow())
                .mapToObj(width -> "  %-" + width + "s")
                .collect(Collectors.joining());
        return rows.stream()
                .map(row -> format.formatted(row.toArray()).stripTrailing())
                .toList();
    }

    /** The progress line has a share under this name. */
    private static String key(RunStatus.Machine machine) {
        return machine.site() == null ? machine.name() : machine.site();
    }

    private static List<String> row(RunStatus.Machine machine, Long percent) {
        return List.of(
                machine.name() + (machine.site() == null ? "" : " (" + machine.site() + ")"),
                cell("%s", machine.address()),
                machine.role().word(),
                machine.state().word(),
                machine.state().isAbsent() ? "-" : machine.hasOwnToken() ? "own" : "common",
                machine.workers().isEmpty()
                        ? "-"
                        : machine.workers().stream().map(String::valueOf).collect(Collectors.joining(",")),
                cell(machine.paused() ? "%d (paused)" : "%d", machine.step()),
                cell("%d %%", machine.stepShare() == null ? null : percent),
                cell("%.4g", machine.loss()),
                cell("%.2f GB", machine.memoryBytes() == null ? null : machine.memoryBytes() / 1e9),
                machine.gpus().isEmpty() ? "-" : gpus(machine.gpus()));
    }

    private static String gpus(List<Gpus.Gpu> all) {
        return all.stream()
                .collect(Collectors.groupingBy(Gpus.Gpu::name, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(StatusText::alike)
                .collect(Collectors.joining("; "));
    }

    /** Such as {@code 8 x NVIDIA H200, up to 71.2 of 139.8 GiB}. The fullest GPU is the one that ends a training. */
    private static String alike(List<Gpus.Gpu> gpus) {
        Gpus.Gpu fullest = Collections.max(gpus, Comparator.comparingLong(Gpus.Gpu::usedBytes));
        String names = gpus.size() == 1 ? fullest.name() + "," : gpus.size() + " x " + fullest.name() + ", up to";
        return String.format(
                Locale.ROOT, "%s %.1f of %.1f GiB", names, fullest.usedBytes() / GIB, fullest.totalBytes() / GIB);
    }

    private static String cell(String format, Object value) {
        return value == null ? "-" : String.format(Locale.ROOT, format, value);
    }
}
