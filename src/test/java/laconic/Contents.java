package laconic;

import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.assertj.core.api.Condition;

/** Compares messages by their contents. A record's own {@code equals} compares its arrays by identity. */
public final class Contents {

    private Contents() {}

    /** For {@code assertThat(actual).has(contentsOf(expected))}. */
    public static Condition<Object> contentsOf(Object expected) {
        return new Condition<>(actual -> areEqual(actual, expected), "the contents of %s", expected);
    }

    private static boolean areEqual(Object one, Object other) {
        if (one instanceof List<?> these && other instanceof List<?> those) {
            return these.size() == those.size()
                    && IntStream.range(0, these.size()).allMatch(k -> areEqual(these.get(k), those.get(k)));
        }
        if (!(one instanceof Record) || !one.getClass().isInstance(other)) {
            return Objects.deepEquals(one, other);
        }
        try {
            if (!Modifier.isFinal(
                    one.getClass().getMethod("equals", Object.class).getModifiers())) {
                return one.equals(other); // Only the compiler's equals is final.
            }
            for (RecordComponent each : one.getClass().getRecordComponents()) {
                if (!areEqual(each.getAccessor().invoke(one), each.getAccessor().invoke(other))) {
                    return false;
                }
            }
            return true;
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }
}
