package laconic.script.choice;

import java.util.List;

/**
 * How a time follows from a fixed cost and a cost for each unit of size: it is the longest of some paths.
 *
 * @param size of the messages
 */
record Timing(double size, List<Path> paths) {

    /** A path takes some other seconds, and shares of the two costs. */
    record Path(double other, double ofFixed, double ofSize) {}

    private static final List<Path> SUM = List.of(new Path(0, 1, 1));

    /** A time that is the sum of both costs. */
    static Timing sum(double size) {
        return new Timing(size, SUM);
    }

    double seconds(double fixed, double perUnit) {
        double longest = 0;
        for (Path path : paths) {
            longest = Math.max(longest, path.other + path.ofFixed * fixed + path.ofSize * perUnit * size);
        }
        return longest;
    }

    /** The highest cost for each unit with which no path takes more than these seconds. */
    double perUnit(double fixed, double seconds) {
        double highest = Double.POSITIVE_INFINITY;
        for (Path path : paths) {
            highest = Math.min(highest, (seconds - path.other - path.ofFixed * fixed) / path.ofSize / size);
        }
        return Math.max(0, highest);
    }
}
