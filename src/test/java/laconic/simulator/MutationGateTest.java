package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Properties;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the simulations detect every mutant within 200 seeds, or 2000 of whole jobs, unless it is argued to be equivalent. Prints each mutant, the seeds
 * needed and the violation.
 */
class MutationGateTest {

    private static final int SEEDS = 200;

    @Test
    void aMissingAcknowledgementIsFoundOut() throws IOException {
        isKilled(Mutant.NO_ACK);
    }

    /** Mutants share their classes. A change that stayed would kill all later mutants. */
    @Test
    void aMutantLeavesNothingBehind() throws IOException {
        Function<ClassLoader, String> search = system -> firstViolation(
                system, Mutant.NO_ACK.target(), LongStream.rangeClosed(1, 10).iterator());
        Mutant.Change harmless =
                new Mutant.Change("node/server/Uplinks.java", "forget(worker);", "forget(worker + 0);");

        assertThat(new MutatedSystem(Mutant.NO_ACK.changes()).use(search)).isNotNull();
        assertThat(new MutatedSystem(List.of(harmless)).use(search)).isNull();
    }

    static Stream<Mutant> mutants() {
        return Stream.of(Mutant.values()).filter(mutant -> mutant.equivalent() == null);
    }

    static Stream<Mutant> equivalentMutants() {
        return Stream.of(Mutant.values()).filter(mutant -> mutant.equivalent() != null);
    }

    /** A job's defect needs several faults in a row. */
    private static int seedsFor(Mutant mutant) {
        return mutant.target() == Mutant.Target.WHOLE_JOB ? 10 * SEEDS : SEEDS;
    }

    /** The seed that has killed the mutant before comes first. A stale one costs only time. */
    private static PrimitiveIterator.OfLong seedsOf(Mutant mutant) throws IOException {
        Properties known = new Properties();
        try (InputStream in = MutationGateTest.class.getResourceAsStream("/mutant-seeds.properties")) {
            known.load(in);
        }
        long first = Long.parseLong(known.getProperty(mutant.name(), "1"));
        return LongStream.concat(
                        LongStream.of(first),
                        LongStream.rangeClosed(1, seedsFor(mutant)).filter(seed -> seed != first))
                .iterator();
    }

    @Tag("long")
    @Tag("slow")
    @ParameterizedTest
    @MethodSource("equivalentMutants")
    void survives(Mutant mutant) throws IOException {
        isKilled(mutant);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("mutants")
    void isKilled(Mutant mutant) throws IOException {
        PrimitiveIterator.OfLong seeds = seedsOf(mutant);
        String violation =
                new MutatedSystem(mutant.changes()).use(system -> firstViolation(system, mutant.target(), seeds));
        System.out.printf(
                "%-45s %s%n", mutant, violation == null ? "   -  equivalent: " + mutant.equivalent() : violation);
        if (mutant.equivalent() == null) {
            assertThat(violation)
                    .as("%s survives %d seeds", mutant, seedsFor(mutant))
                    .isNotNull();
        } else {
            assertThat(violation).as("%s is argued to be equivalent", mutant).isNull();
        }
    }

    /** The seed and its violation; null if no seed has one. */
    private static String firstViolation(ClassLoader system, Mutant.Target target, PrimitiveIterator.OfLong seeds) {
        LongFunction<String> search = searchIn(system, target);
        while (seeds.hasNext()) {
            long seed = seeds.nextLong();
            String violation = search.apply(seed);
            if (violation != null) {
                return "%4d  %s".formatted(seed, violation);
            }
        }
        return null;
    }

    @SuppressWarnings("unchecked")
    private static LongFunction<String> searchIn(ClassLoader system, Mutant.Target target) {
        try {
            Constructor<?> search =
                    system.loadClass(ViolationSearch.class.getName()).getDeclaredConstructor(String.class);
            search.setAccessible(true);
            return (LongFunction<String>) search.newInstance(target.name());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
