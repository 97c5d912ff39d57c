package laconic.report.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Has every point until there are too many, then every second one, and so on. The newest point is always there. */
final class ThinnedCurve<T> {
    private final int pointsMax;
    private final List<T> points = new ArrayList<>();
    private long stride = 1;
    private long count;

    /** @param pointsMax an even number */
    ThinnedCurve(int pointsMax) {
        this.pointsMax = pointsMax;
    }

    void add(T point) {
        if (count > 0 && (count - 1) % stride != 0) {
            points.removeLast();
        }
        points.add(point);
        count++;
        if (points.size() > pointsMax && (count - 1) % stride == 0) {
            stride *= 2;
            for (int k = pointsMax / 2; k > 0; k--) {
                points.remove(2 * k - 1);
            }
        }
    }

    Stream<T> stream() {
        return points.stream();
    }
}
