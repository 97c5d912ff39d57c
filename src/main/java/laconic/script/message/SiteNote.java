package laconic.script.message;

import java.util.List;
import java.util.Map;

/**
 * What a script with {@code data="own"} says of its site.
 *
 * @param names of all sites
 * @param rows of all sites; null where they are not known
 * @param needsAll the script's {@code all_sites}
 * @param steps by the script's own count, for a run without a dealer; null before the end
 * @param score of the common model on this site's rows; empty for none
 */
public record SiteNote(
        int index, List<String> names, List<Long> rows, boolean needsAll, Long steps, Map<String, Double> score) {}
