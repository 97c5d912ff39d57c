package laconic.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the simulations detect every mutant within 200 seeds, unless it is argued to be equivalent. Prints each mutant, the seeds
 * needed and the violation.
 */
@Execution(ExecutionMode.CONCURRENT)
class MutationGateTest {

    private static final int SEEDS = 200;

    @Test
    void aMissingAcknowledgementIsFoundOut() throws ReflectiveOperationException, IOException {
        isKilled(Mutant.NO_ACK);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Mutant.class)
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
        while (violation == null && seed < SEEDS) {
            violation = mutated.apply(++seed);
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
