package laconic.report.directory;

import java.util.Collections;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Values by step, in bounded memory. A long curve keeps points at even distances, and its newest point. */
final class StepCurve<T> {

    private final int pointsMax;
    private final NavigableMap<Long, T> points = new TreeMap<>();

    /** The fewest steps between two points, except before the newest. */
    private long distance = 1;

    StepCurve(int pointsMax) {
        this.pointsMax = pointsMax;
    }

    /** A return to an earlier step drops the later points. */
    void add(long step, T value) {
        while (!points.isEmpty() && points.lastKey() >= step) {
            points.pollLastEntry();
        }
        if (points.size() > 1 && points.lastKey() - points.lowerKey(points.lastKey()) < distance) {
            points.pollLastEntry();
        }
        if (points.size() >= pointsMax) {
            thin();
        }
        points.put(step, value);
    }

    private void thin() {
        distance = 2 * ((points.lastKey() - points.firstKey()) / pointsMax + 1);
        Iterator<Long> steps = points.keySet().iterator();
        for (long kept = steps.next(); steps.hasNext(); ) {
            long step = steps.next();
            if (step - kept < distance) {
                steps.remove();
            } else {
                kept = step;
            }
        }
    }

    NavigableMap<Long, T> points() {
        return Collections.unmodifiableNavigableMap(points);
    }
}
