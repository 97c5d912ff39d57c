package laconic.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import laconic.compress.Blocks;
import laconic.compress.Compressor;
import laconic.compress.Identity;
import laconic.compress.Norm;
import laconic.compress.Qsgd;
import laconic.experiment.trial.Trial;
import laconic.method.Ef21;
import laconic.method.Method;
import laconic.method.Optimiser;
import laconic.method.ServerMethod;
import laconic.method.StreamRules;
import laconic.objective.GeneratedProblems;
import laconic.replica.Fold;
import laconic.replica.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that an extension's invalid method is refused before the run, with a message that names what is allowed. */
class ExtensionsTest {

    private static final int N = 3;
    private static final double[] X0 = new double[3];

    private record Offer(List<Entry<MethodMaker>> methods) implements Extension {}

    /** A method that has streams, and nothing to do with them. */
    private record Streams(Supplier<List<Stream>> made) implements ServerMethod {

        @Override
        public List<Stream> streams() {
            return made.get();
        }

        @Override
        public ServerHalf server(ServerEnds ends) {
            throw new UnsupportedOperationException();
        }

        @Override
        public WorkerHalf worker(int worker, WorkerEnds ends) {
            throw new UnsupportedOperationException();
        }
    }

    private static Entry<MethodMaker> entry(String name, List<Key<?>> keys, Function<Recipe, Method> maker) {
        return MethodMaker.entry(Streams.class, name, "a method", "a test", keys, "", maker);
    }

    private static Extensions extensions(List<Entry<MethodMaker>> methods) {
        return new Extensions(List.of(new Offer(methods)));
    }

    static java.util.stream.Stream<Arguments> entries() {
        Function<Recipe, Method> none = r -> null;
        Entry<MethodMaker> mine = entry("mine", List.of(), none);
        return java.util.stream.Stream.of(
                arguments(entry("mcm", List.of(), none), "mcm has a name that is taken, by Laconic's own"),
                arguments(entry("Mine", List.of(), none), "Mine must have a name of small letters"),
                arguments(mine, "mine has a name that is taken, by extension " + Offer.class.getName()),
                arguments(
                        entry("yours", List.of(Key.of("type", Kind.share(), 1.0, "a key")), none),
                        "yours: key type is there already; it must have another name"),
                arguments(
                        entry("yours", List.of(Key.of("step", Kind.share(), 1.0, "a key")), none),
                        "yours: key step means the same for all methods; it must be the one that MethodKeys has"));
    }

    @ParameterizedTest
    @MethodSource("entries")
    void namesAndKeysMustBeFree(Entry<MethodMaker> entry, String expectedMessage) {
        Entry<MethodMaker> mine = entry("mine", MethodKeys.optimising(MethodKeys.STEP), r -> null);

        assertThatThrownBy(() -> extensions(List.of(mine, entry)))
                .isInstanceOf(BadInputException.class)
                .hasMessageStartingWith("extension " + Offer.class.getName() + ": method " + expectedMessage);
    }

    private static Stream up(String name, Compressor compressor) {
        return Stream.memory(name, N, X0, Fold.add(1), compressor);
    }

    static java.util.stream.Stream<Arguments> streams() {
        Stream x = Stream.broadcast("x", X0, Fold.add(1), new Identity());
        Stream g = up("g", new Identity());
        Stream many = Stream.perWorker("w", N + 1, X0, Fold.add(1), new Identity());
        Stream edge = Stream.edge("e", X0, Fold.add(1), new Identity());
        Stream few = Stream.messages("c", N - 1, N, new Identity());
        Stream logged = new Stream(
                "h",
                Stream.Way.UP,
                N,
                Stream.Mode.LOG,
                x.origin(),
                N,
                x.fold(),
                x.compressor(),
                g.purpose(),
                false,
                Stream.WHOLE);
        Stream blocks = up("b", Blocks.of(new Qsgd(4, Norm.L2), List.of(1, 1)));
        return java.util.stream.Stream.of(
                arguments(List.of(x), "no stream goes from its workers to the server"),
                arguments(List.of(x, few), "its stream c has 2 copies; it must have 3, one for each worker"),
                arguments(List.of(many, g), "its stream w has 4 copies; it must have from 1 to 3"),
                arguments(List.of(edge, g), "its stream e goes from peer to peer; with a server it must be one of"),
                arguments(List.of(x, logged), "its stream h is in mode LOG; it must be in COMMIT or MESSAGE"),
                arguments(List.of(x.ofWidth(7), g), "its stream x adds increments of 7 numbers to a state of 3"),
                arguments(List.of(x, blocks), "its stream b cannot be compressed: "),
                arguments(
                        List.of(x, up("a", new Qsgd(4, Norm.L2)), up("b", new Qsgd(4, Norm.L2))),
                        "its stream a and stream b draw the same random numbers"));
    }

    @ParameterizedTest
    @MethodSource("streams")
    void streamsMustBePossible(List<Stream> streams, String expectedMessage) {
        checkRefused(r -> new Streams(() -> streams), "cannot run: " + expectedMessage);
    }

    @Test
    void methodsMustBeWhatTheirEntriesSay() {
        checkRefused(
                r -> new Streams(() -> List.of(up("g", new Identity()))),
                "cannot run: its streams() makes new ones at every call; it must give the same objects");
        checkRefused(
                r -> new Ef21(N, X0, Optimiser.plain(1), new Identity(), false, 1),
                "cannot be: its maker gives a laconic.method.Ef21; it must be a " + Streams.class.getName());
        checkRefused(
                r -> {
                    throw new IllegalArgumentException("three workers are too many");
                },
                "cannot be: three workers are too many");
    }

    private static void checkRefused(Function<Recipe, Method> maker, String expectedMessage) {
        Entry<MethodMaker> mine =
                extensions(List.of(entry("mine", List.of(), maker))).methods().get(0);
        Settings settings = Settings.defaults(List.of(), "method");
        Recipe recipe = new Recipe(
                "mine",
                settings,
                GeneratedProblems.counterexample(),
                null,
                1,
                false,
                null,
                new ScriptKind(false, null, false));

        assertThatThrownBy(() -> mine.builder().maker().apply(recipe))
                .isInstanceOf(BadInputException.class)
                .hasMessageStartingWith("the defaults: method = mine " + expectedMessage);
    }

    static java.util.stream.Stream<String> catalogue() {
        return Methods.ENTRIES.stream().map(Entry::name);
    }

    @ParameterizedTest
    @MethodSource("catalogue")
    void theCataloguesStreamsArePossible(String method) {
        String text =
                "workers = 4, problem { type = quadratic, dimension = 8 }, method { type = gd }, stop { rounds = 1 }";
        Experiment example = Experiment.parse(text, "test", Path.of(""), Catalogue.exampleOverrides(method));

        assertThat(StreamRules.broken(Trial.of(example).method(), 4)).isNull();
    }
}
