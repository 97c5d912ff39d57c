package laconic.node.event;

import java.util.List;
import java.util.Map;

/** The sites of a run with {@code data="own"}. A table replaces the earlier ones. */
public record SiteTable(List<Site> sites) implements RunEvent {

    /**
     * An unknown number is null.
     *
     * @param steps that have reached the model
     * @param skipped the steps that the run has left out while the site was absent
     * @param score of the common model on the site's rows
     */
    public record Site(
            String name, Long rows, Long steps, Long skipped, Double absentSeconds, Map<String, Double> score) {}
}
