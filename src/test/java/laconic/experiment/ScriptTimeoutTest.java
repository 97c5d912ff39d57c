package laconic.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ScriptTimeoutTest {

    @Test
    void aLoopMayBeBusyForHalfAnHourOrAsLongAsTheVariableSays() {
        assertThat(ProcessProblem.timeout(null, true)).hasMinutes(30);
        assertThat(ProcessProblem.timeout("2h", true)).hasHours(2);
        assertThatThrownBy(() -> ProcessProblem.timeout("600", true))
                .hasMessageStartingWith("LACONIC_SCRIPT_TIMEOUT = 600 is not allowed");
    }
}
