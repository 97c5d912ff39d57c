package laconic.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.util.PrimitiveIterator;
import java.util.Properties;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the simulations detect every mutant within 200 seeds, unless it is argued to be equivalent. Prints each mutant, the seeds
 * needed and the violation.
 */
class MutationGateTest {

    private static final int SEEDS = 200;

    @Test
    void aMissingAcknowledgementIsFoundOut() throws ReflectiveOperationException, IOException {
        isKilled(Mutant.NO_ACK);
    }

    static Stream<Mutant> mutants() {
        return Stream.of(Mutant.values()).filter(mutant -> mutant.equivalent() == null);
    }

    static Stream<Mutant> equivalentMutants() {
        return Stream.of(Mutant.values()).filter(mutant -> mutant.equivalent() != null);
    }

    /** The seed that has killed the mutant before comes first. A stale one costs only time. */
    private static PrimitiveIterator.OfLong seedsOf(Mutant mutant) throws IOException {
        Properties known = new Properties();
        try (InputStream in = MutationGateTest.class.getResourceAsStream("/mutant-seeds.properties")) {
            known.load(in);
        }
        long first = Long.parseLong(known.getProperty(mutant.name(), "1"));
        return LongStream.concat(
                        LongStream.of(first), LongStream.rangeClosed(1, SEEDS).filter(seed -> seed != first))
                .iterator();
    }

    @Tag("long")
    @Tag("slow")
    @ParameterizedTest
    @MethodSource("equivalentMutants")
    void survives(Mutant mutant) throws ReflectiveOperationException, IOException {
        isKilled(mutant);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("mutants")
    void isKilled(Mutant mutant) throws ReflectiveOperationException, IOException {
        Constructor<?> hunt = new MutatedSystem(mutant.changes())
                .loadClass(ViolationSearch.class.getName())
                .getDeclaredConstructor(String.class);
        hunt.setAccessible(true);
        @SuppressWarnings("unchecked")
        LongFunction<String> mutated =
                (LongFunction<String>) hunt.newInstance(mutant.target().name());
        String violation = null;
        long seed = 0;
        for (PrimitiveIterator.OfLong seeds = seedsOf(mutant); violation == null && seeds.hasNext(); ) {
            seed = seeds.nextLong();
            violation = mutated.apply(seed);
        }
        String verdict = violation == null ? "equivalent: " + mutant.equivalent() : violation;
        System.out.printf("%-45s %4s  %s%n", mutant, violation == null ? "-" : seed, verdict);
        if (mutant.equivalent() == null) {
            assertThat(violation).as("%s survives %d seeds", mutant, SEEDS).isNotNull();
        } else {
            assertThat(violation).as("%s is argued to be equivalent", mutant).isNull();
        }
    }
}
