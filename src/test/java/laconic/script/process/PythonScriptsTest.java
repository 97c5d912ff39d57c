package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;

/** Tests that continuous integration fails, rather than skips, where Python or a module is missing. */
class PythonScriptsTest {

    static Stream<List<String>> pythons() {
        return Stream.of(PythonScripts.PYTHON, List.of("no-such-python"));
    }

    @ParameterizedTest
    @MethodSource("pythons")
    void aMissingModuleFailsOnlyWherePythonIsRequired(List<String> python) {
        assertThatThrownBy(() -> PythonScripts.assumePython(python, false, "no_such_module"))
                .isInstanceOf(TestAbortedException.class);
        assertThatThrownBy(() -> PythonScripts.assumePython(python, true, "no_such_module"))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("REQUIRE_PYTHON");
    }
}
