package laconic.experiment;

import java.util.List;
import java.util.function.Function;
import laconic.method.GossipMethod;
import laconic.method.Method;

/**
 * A factory that builds a training method from the section {@code method} of an experiment file.
 *
 * @param type the method's class; its interfaces say what the method can do
 * @param maker makes the method; it throws {@link Recipe#refuse} or an {@link IllegalArgumentException} if the settings are wrong
 */
public record MethodMaker(Class<? extends Method> type, Function<Recipe, Method> maker) {

    /**
     * An entry of the catalogue.
     *
     * @param name its name in experiment files: small letters, digits and dashes
     * @param summary one line
     * @param source the paper, with the number of its algorithm
     * @param keys its parameters besides {@code type}; {@link MethodKeys} has the common ones
     * @param example the settings of an example, such as {@code step = 0.1}, that converge on a small least-squares problem; empty if
     *     the defaults do
     */
    public static Entry<MethodMaker> entry(
            Class<? extends Method> type,
            String name,
            String summary,
            String source,
            List<Key<?>> keys,
            String example,
            Function<Recipe, Method> maker) {
        String kind = GossipMethod.class.isAssignableFrom(type) ? "gossip" : "server";
        return new Entry<>(name, kind, summary, source, keys, example, new MethodMaker(type, maker));
    }
}
