package laconic.report.metrics;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Gpus;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.WorkerNames;

/** Collects the progress and the loss curve of a run's training loops for the live web page. */
final class LiveLoops {

    private static final int POINTS_MAX = 400;

    private LoopProgress recent = LoopProgress.NONE;
    private LoopProgress reported = LoopProgress.NONE;

    /** By worker, the last line with a step. */
    private final Map<Integer, LoopProgress.Line> stepped = new HashMap<>();

    /** The step, the seconds and the mean training loss. */
    private final ThinnedCurve<double[]> points = new ThinnedCurve<>(POINTS_MAX);

    /** Returns whether the loops have finished a round since the last report. */
    boolean accept(Report report) {
        double before = recent.max(Field.TIME_S);
        reported = Report.Script.progressIn(report);
        recent = recent.after(reported);
        reported.lines()
                .forEach(line -> stepped.merge(
                        line.worker(),
                        line,
                        (old, next) -> next.steps() > 0 || next.get(Field.STEP) != old.get(Field.STEP) ? next : old));
        LoopProgress now = now();
        if (Double.isFinite(now.trainLoss())) {
            points.add(new double[] {now.position(Field.STEP), now.max(Field.TIME_S), now.trainLoss()});
        }
        return recent.max(Field.TIME_S) > before;
    }

    LoopProgress recent() {
        return recent;
    }

    LoopProgress now() {
        return recent.at(reported);
    }

    /** The workers that take no step, as in an evaluation. */
    List<Integer> paused() {
        return reported.lines().stream()
                .filter(line -> line.isStillAfter(
                        line.get(Field.TIME_S) - stepped.get(line.worker()).get(Field.TIME_S)))
                .map(LoopProgress.Line::worker)
                .toList();
    }

    /** The loops' state for a JSON writer; null for a run without training loops, and before their first report. */
    Map<String, Object> view(Row newest, Gpus gpus, WorkerNames names) {
        LoopProgress now = now();
        if (now.lines().isEmpty()) {
            return null;
        }
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("train_loss", LiveRun.known(now.trainLoss()));
        view.put("paused", paused());
        view.put("left", LiveRun.known(recent.secondsLeft()));
        view.put("evaluated_loss", LiveRun.known(Row.evaluatedLoss(newest)));
        view.put("findings", now.findings().values().stream().map(names::in).toList());
        view.put(
                "workers",
                now.lines().stream().map(line -> worker(now, line, gpus)).toList());
        view.put("curves", Map.of("step", curve(0), "time_s", curve(1), "train_loss", curve(2)));
        return view;
    }

    private List<Double> curve(int index) {
        return points.stream().map(point -> LiveRun.known(point[index])).toList();
    }

    private static Map<String, Object> worker(LoopProgress all, LoopProgress.Line line, Gpus gpus) {
        Map<String, Object> worker = new LinkedHashMap<>();
        for (Field field : Field.values()) {
            worker.put(field.key(), LiveRun.known(line.get(field)));
        }
        worker.put(Field.STEP_SHARE.key(), all.shares().get(line.worker()));
        worker.put("slow", all.isSlow(line));
        worker.put("slow_link", all.hasSlowLink(line));
        worker.put("gpus", gpus.of(line.worker()).stream().map(LiveLoops::gpu).toList());
        return worker;
    }

    private static Map<String, Object> gpu(Gpus.Gpu gpu) {
        return Map.of("name", gpu.name(), "used_bytes", gpu.usedBytes(), "total_bytes", gpu.totalBytes());
    }
}
