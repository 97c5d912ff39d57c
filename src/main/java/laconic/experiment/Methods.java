package laconic.experiment;

import java.util.List;
import java.util.stream.Stream;

/**
 * All methods that an experiment file can name: for each, what makes it from its settings, and what {@code theory} stands for in them.
 * A method that is added to the catalogue needs its own file in {@code laconic.method} and one entry in one of the three lists.
 */
public final class Methods {

    public static final List<Entry<MethodMaker>> ENTRIES = Stream.of(
                    UplinkMethods.ENTRIES, BidirectionalMethods.ENTRIES, GossipMethods.ENTRIES)
            .flatMap(List::stream)
            .toList();

    private Methods() {}

    /** Those of the catalogue, then those of extensions. */
    static List<Entry<MethodMaker>> entries() {
        return Stream.concat(ENTRIES.stream(), Extensions.all().methods().stream())
                .toList();
    }

    /** Whether a method's class is of a kind. */
    static boolean is(Entry<MethodMaker> method, Class<?> kind) {
        return kind.isAssignableFrom(method.builder().type());
    }
}
