package laconic.experiment;

import java.util.List;
import java.util.stream.Stream;

/**
 * Lists all training methods that an experiment file can name, built-in or from extensions. A new built-in method needs a file in
 * {@code laconic.method} and an entry in one of the three lists.
 */
public final class Methods {

    public static final List<Entry<MethodMaker>> ENTRIES = Stream.of(
                    UplinkMethods.ENTRIES, BidirectionalMethods.ENTRIES, GossipMethods.ENTRIES)
            .flatMap(List::stream)
            .toList();

    private Methods() {}

    static List<Entry<MethodMaker>> entries() {
        return Stream.concat(ENTRIES.stream(), Extensions.all().methods().stream())
                .toList();
    }

    static boolean is(Entry<MethodMaker> method, Class<?> kind) {
        return kind.isAssignableFrom(method.builder().type());
    }
}
