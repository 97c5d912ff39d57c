package laconic.experiment;

import com.typesafe.config.ConfigValueType;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import laconic.compress.Bernoulli;
import laconic.compress.BlockSigns;
import laconic.compress.Blocks;
import laconic.compress.Compressor;
import laconic.compress.LowRankSigns;
import laconic.compress.Norm;
import laconic.compress.Size;
import laconic.compress.Sparsifier;
import laconic.compress.Tiling;

/** Declares the configuration keys that compressors share, and builds a compressor from its settings. */
final class CompressorKeys {

    private static final Kind<Long> BLOCK = Kind.whole(1, Integer.MAX_VALUE);

    static final Key<Long> K = Key.optional("k", BLOCK, "number of coordinates kept; all if there are fewer");
    static final Key<Double> RATIO =
            Key.optional("ratio", Kind.share(), "share of coordinates kept, instead of k: max(1, floor(ratio d))");
    static final Key<Boolean> UNBIASED = Key.of(
            "unbiased",
            Kind.flag(),
            true,
            "false: the contractive form, which is C/(1 + omega) unless the source defines one");
    static final Key<Double> PROBABILITY = Key.required("probability", Kind.share(), "probability q of being kept");
    static final Key<Bernoulli.Each> EACH =
            Key.of("each", Kind.choice(Bernoulli.Each.class), Bernoulli.Each.COORDINATE, "what is kept or dropped");
    static final Key<Long> LEVELS =
            Key.of("levels", Kind.whole(1, 1 << 20), 4L, "quantisation levels s between 0 and the norm");
    static final Key<Long> DITHERING_LEVELS =
            Key.of("levels", Kind.whole(1, 1000), 8L, "geometric levels s between 0 and the norm");
    static final Key<Norm> NORM = Key.of("norm", Kind.choice(Norm.class), Norm.L2, "norm that scales the values");
    static final Key<Double> BASE = Key.of(
            "base",
            Kind.number("a number from 1.01 to 1048576", b -> b >= 1.01 && b <= 1 << 20),
            2.0,
            "ratio b of successive levels");
    static final Key<List<Double>> GRID = Key.required(
            "grid",
            Kind.listOf(Kind.number("a number from 1e-30 to 1e30", x -> x >= 1e-30 && x <= 1e30)),
            "one period of magnitudes, ascending; it repeats, scaled by the ratio of its ends");
    static final Key<Long> BITS = Key.of(
            "bits", Kind.whole(1, BlockSigns.BITS_MAX), 1L, "signs for each entry, each of what the earlier ones left");
    static final Key<Long> RANK = Key.of("rank", Kind.whole(1, 64), 2L, "rank of the approximation");
    static final Key<Long> TILE_RANK = Key.of(
            "rank",
            Kind.whole(1, Tiling.RANK_MAX),
            (long) Tiling.RANK_OF_ONE_PASS,
            "highest rank; a message with few rows of a matrix takes less");
    static final Key<List<Long>> BLOCKS =
            Key.optional("blocks", blocks(), "sizes of separately compressed blocks; a single number repeats");
    static final Key<Blocks.Order> ORDER = Key.of(
            "order",
            Kind.choice(Blocks.Order.class),
            Blocks.Order.IN_TURN,
            "order of the blocks; the same for all workers");
    static final Key<Part<Function<Settings, Compressor>>> THEN =
            Key.optional("then", Part.kind(Compressors::entries, part -> {}), "compressor of the selected values");

    /** The value of {@link #BLOCKS} that makes each layer one block. */
    private static final List<Long> LAYERS = List.of();

    /** Compressors with one scale or one shape per block. One scale for all layers would drown those of small magnitude. */
    private static final Set<String> SCALING =
            Set.of("qsgd", "tern-grad", "natural-dithering", "exponential-dithering", "scaled-sign", "power-sgd");

    private CompressorKeys() {}

    /** Makes a {@link #SCALING} compressor work layer by layer, unless the file sets its blocks. */
    static Part<Function<Settings, Compressor>> byLayers(Part<Function<Settings, Compressor>> part) {
        return SCALING.contains(part.name()) && part.settings().get(BLOCKS) == null
                ? part.with(part.settings().with(BLOCKS, LAYERS, null))
                : part;
    }

    static boolean isByLayers(Part<Function<Settings, Compressor>> part) {
        return part.settings().has(BLOCKS) && LAYERS.equals(part.settings().get(BLOCKS));
    }

    static List<Key<?>> of(Key<?>... own) {
        return Stream.concat(Stream.of(own), Stream.of(BLOCKS)).toList();
    }

    static List<Key<?>> sparsifier(Key<?>... own) {
        return Stream.concat(Stream.of(own), Stream.of(THEN, BLOCKS)).toList();
    }

    /**
     * Builds the compressor that a part describes, including nested compressors.
     *
     * @param layers the layer sizes; empty if not known yet
     * @throws BadInputException if its settings contradict each other
     */
    static Compressor make(Part<Function<Settings, Compressor>> part, List<Integer> layers) {
        Settings s = part.settings();
        try {
            Compressor compressor = part.entry().builder().apply(s);
            if (s.has(THEN) && s.get(THEN) != null) {
                Compressor then = make(s.get(THEN), List.of());
                if (then instanceof LowRankSigns) {
                    throw new IllegalArgumentException(
                            "then = low-rank-signs needs the model's matrices; take block-signs");
                }
                compressor = s.has(ORDER) ? then : ((Sparsifier) compressor).then(then);
            }
            List<Long> blocks = s.has(BLOCKS) ? s.get(BLOCKS) : null;
            if (s.has(ORDER) && blocks == null) {
                throw new IllegalArgumentException("it sends one of its blocks, and blocks says none");
            }
            List<Integer> sizes = LAYERS.equals(blocks)
                    ? layers
                    : blocks == null
                            ? List.of()
                            : blocks.stream().map(Long::intValue).toList();
            if (sizes.isEmpty()) {
                return compressor;
            }
            return s.has(ORDER) ? Blocks.fragment(compressor, sizes, s.get(ORDER)) : Blocks.of(compressor, sizes);
        } catch (IllegalArgumentException e) {
            throw s.place().refuse("= " + part.name() + " cannot be: " + e.getMessage());
        }
    }

    static Size size(Settings settings) {
        Long k = settings.get(K);
        Double ratio = settings.get(RATIO);
        if (k != null && ratio != null) {
            throw settings.place(RATIO).refuse("and k are both given; only one of them is allowed");
        }
        if (k == null && ratio == null) {
            throw settings.place().refuse("says neither k nor ratio; one of them is needed");
        }
        return k != null ? Size.count(k.intValue()) : Size.ratio(ratio);
    }

    /** An unbiased compressor, or C/(1 + ω) where the settings ask for the contractive form. */
    static Compressor scaled(Compressor.Unbiased unbiased, Settings settings) {
        return settings.get(UNBIASED) ? unbiased : unbiased.scaled();
    }

    /** One size, a list of sizes, or the word {@code layers}. */
    private static Kind<List<Long>> blocks() {
        Kind<List<Long>> list = Kind.listOf(BLOCK);
        String word = "layers";
        String allowed = BLOCK.allowed() + ", a list of them, or " + word;
        return Kind.parsed(
                allowed,
                (value, place) -> {
                    if (word.equals(value.unwrapped())) {
                        return LAYERS;
                    }
                    boolean several = value.valueType() == ConfigValueType.LIST;
                    List<Long> sizes = several ? list.parse(value, place) : List.of(BLOCK.parse(value, place));
                    if (sizes.isEmpty()) {
                        throw place.refuse(value, allowed);
                    }
                    return sizes;
                },
                value -> LAYERS.equals(value) ? word : list.text(value));
    }
}
