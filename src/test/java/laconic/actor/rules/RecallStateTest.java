package laconic.actor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how a restarted server reconstructs which member hosts each slot. */
class RecallStateTest {

    @Test
    void everySlotIsOneMembers() {
        RecallState<String> recalling = new RecallState<>();
        assertThat(recalling.unasked(List.of("a", "b"))).containsExactly("a", "b");
        assertThat(recalling.unasked(List.of("b", "c"))).containsExactly("c");
        assertThat(recalling.found("b", Set.of(4, 3), 6)).isTrue();
        assertThat(recalling.found("c", Set.of(2, 3), 6)).isFalse();
        assertThat(recalling.found("c", Set.of(6), 6)).isFalse();
        assertThat(recalling.found("c", Set.of(-1), 6)).isFalse();
        assertThat(recalling.found("a", Set.of(0, 1), 6)).isTrue();
        assertThat(recalling.slots()).isEqualTo(4);

        Roster<String> roster = new Roster<>(String::compareTo);
        roster.update("worker", Set.of("a", "b", "c"), Set.of("a", "b", "c"));
        roster.adopt(6, recalling.tasks, 1);
        assertThat(roster.hosts()).containsExactly("a", "b");
        assertThat(roster.confirmedHosts()).containsExactly("a", "b");
        assertThat(roster.isComplete()).isFalse();
        assertThat(roster.confirmedSlots().stream()).containsExactly(0, 1, 3, 4);
        assertThat(roster.assignUnhosted((member, slot) -> true)).containsExactly(new Roster.Task<>("c", List.of(2)));
        roster.confirm("c");
        assertThat(roster.confirmedSlots().stream()).containsExactly(0, 1, 2, 3, 4);
    }
}
