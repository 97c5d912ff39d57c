package laconic.script.deal;

import java.util.List;

/**
 * The order of a pass over the rows of all sites. Sites A and B with 4 and 2 batches give A B A A B A: batch j of n has the time (j + ½) / n,
 * and the lower site wins a tie. {@code pooled.py} has the same order.
 *
 * @param site the index of the worker's site
 * @param counts each site's numbers in a pass. A pass without a length repeats this order
 */
public record Shares(int site, List<Long> counts) {

    /** The site that has the batch of a dealer's number. */
    public int owner(long number) {
        long total = counts.stream().mapToLong(Long::longValue).sum();
        long place = (number - Numbers.first(number)) % total;
        for (int each = 0; ; each++) {
            long batch = Math.max(0, (place - counts.size()) * counts.get(each) / total);
            while (place(each, batch) < place) {
                batch++;
            }
            if (place(each, batch) == place) {
                return each;
            }
        }
    }

    private long place(int of, long batch) {
        long own = counts.get(of);
        long earlier = 0;
        for (int other = 0; other < counts.size(); other++) {
            earlier += ((2 * batch + 1) * counts.get(other) + own - (other >= of ? 1 : 0)) / (2 * own);
        }
        return earlier;
    }
}
