package laconic.script.deal;

import java.util.List;

/**
 * What a {@link Dealer} knows of the sites now.
 *
 * @param counts by site, also of the numbers that are not settled yet
 * @param absent the sites whose numbers are skipped now
 * @param lacking the sites that have not made up for their skipped numbers, so that the model may have forgotten them
 * @param isOver whether all scripts have finished, but for those of absent sites
 */
public record Turnout(List<Ledger.Site> counts, List<Integer> absent, List<Integer> lacking, boolean isOver) {}
