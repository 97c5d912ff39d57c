package laconic.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Locale;
import laconic.ChildProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the variable that changes the time-outs. */
class TimeoutsTest {

    @Test
    void eachNameChangesItsOwnTimeoutAndNoOther() throws ReflectiveOperationException {
        Timeouts defaults = Timeouts.parse("");
        for (RecordComponent named : Timeouts.class.getRecordComponents()) {
            String name = named.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
            Timeouts changed = Timeouts.parse(name + " = 7m");
            for (RecordComponent each : Timeouts.class.getRecordComponents()) {
                Object expected = each.getName().equals(named.getName())
                        ? Duration.ofMinutes(7)
                        : each.getAccessor().invoke(defaults);
                assertThat(each.getAccessor().invoke(changed)).as(name).isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "hartbeat = 1m    | has the unknown name hartbeat; the time-outs are advice, checkpoint,",
                "heartbeat = 60   | has heartbeat = 60; give a duration with the unit s, m, h or d",
                "heartbeat = soon | has heartbeat = soon; give a duration",
                "heartbeat = null | has heartbeat = null; give a duration",
                "reply = 30d      | from 1s to 1d",
                "60s              | cannot be read; write it as in"
            })
    void aMistakeGetsOneSentence(String changes, String sentence) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Timeouts.parse(changes))
                .withMessageStartingWith("LACONIC_TIMEOUTS ")
                .withMessageContaining(sentence);
    }

    @Test
    void aCommandRefusesAMistakeBeforeAnyWork() throws Exception {
        ProcessBuilder command = new ProcessBuilder(ChildProcess.laconic("list")).redirectErrorStream(true);
        command.environment().put(Timeouts.VARIABLE, "reply = soon");

        ChildProcess ran = ChildProcess.run(command);

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.stdout())
                .startsWith("laconic: LACONIC_TIMEOUTS has reply = soon")
                .hasLineCount(1);
    }
}
