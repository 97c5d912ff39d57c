package laconic.experiment;

import java.util.List;

/**
 * One entry of the catalogue, such as a method or compressor: its name, documentation, keys and factory.
 *
 * @param name in experiment files
 * @param kind {@code server} or {@code gossip} for methods, {@code unbiased} or {@code contractive} for compressors
 * @param summary one line
 * @param source the paper or standard, with number or equation
 * @param keys its parameters besides {@code type}
 * @param example a section that uses it, without braces; empty if the name alone suffices
 * @param <B> the type of the factory
 */
public record Entry<B>(
        String name, String kind, String summary, String source, List<Key<?>> keys, String example, B builder) {

    /** An entry whose name alone suffices as an example. */
    public Entry(String name, String kind, String summary, String source, List<Key<?>> keys, B builder) {
        this(name, kind, summary, source, keys, "", builder);
    }
}
