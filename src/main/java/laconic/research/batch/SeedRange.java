package laconic.research.batch;

import java.util.stream.LongStream;
import laconic.experiment.BadInputException;

/** An inclusive range of random seeds, parsed from {@code --seeds A..B}. */
public record SeedRange(long first, long last) {

    /** @throws BadInputException if the text is no range */
    public static SeedRange parse(String text) {
        String[] ends = text.split("\\.\\.", -1);
        try {
            SeedRange seeds = new SeedRange(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]));
            if (ends.length == 2 && seeds.first <= seeds.last) {
                return seeds;
            }
        } catch (NumberFormatException e) {
            // The exception below names the allowed form.
        }
        throw new BadInputException(
                "--seeds " + text + " is not allowed; it must be A..B with whole numbers A <= B, such as 1..100");
    }

    @Override
    public String toString() {
        return first + ".." + last;
    }

    public LongStream each() {
        return LongStream.rangeClosed(first, last);
    }
}
