package laconic.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import laconic.node.Report;
import laconic.node.Report.Incident.Kind;
import laconic.node.Timer;
import org.junit.jupiter.api.Test;

/** Tests that a server reports exactly the lost and always-late workers as absent at the end of a run. */
class AttendanceTest {

    private static final int N = 3;

    private static BitSet reachable(int... nodes) {
        BitSet set = new BitSet();
        for (int node : nodes) {
            set.set(node);
        }
        return set;
    }

    private static List<Report.Absent> absent(ServerFixture fixture) {
        return fixture.out.of(Report.Finished.class).get(0).absent();
    }

    private static List<Report.Incident> of(ServerFixture fixture, Kind kind) {
        return fixture.out.incidents().stream().filter(it -> it.kind() == kind).toList();
    }

    @Test
    void namesWhoIsLostForGood() {
        ServerFixture fixture = new ServerFixture(ServerFixture.gradientDescent(N), Participations.full(N), N, 6);
        fixture.round();
        fixture.round();
        fixture.server.onPeers(reachable(0, 1, N), fixture.out);
        fixture.out.sent.removeIf(sent -> sent.to() == 2);
        for (int round = 2; round < 6; round++) {
            fixture.round();
        }
        assertThat(absent(fixture)).containsExactly(new Report.Absent(2, 2));
        assertThat(of(fixture, Kind.WORKER_LOST))
                .extracting(Report.Incident::round)
                .containsExactly(2L);
    }

    @Test
    void doesNotNameWhoIsBack() {
        ServerFixture fixture = new ServerFixture(ServerFixture.gradientDescent(N), Participations.full(N), N, 4);
        fixture.server.onPeers(reachable(0, 1, N), fixture.out);
        fixture.out.sent.removeIf(sent -> sent.to() == 2);
        fixture.round();
        fixture.server.onPeers(reachable(0, 1, 2, N), fixture.out);
        for (int round = 1; round < 4; round++) {
            fixture.round();
        }
        assertThat(absent(fixture)).isEmpty();
        assertThat(of(fixture, Kind.WORKER_LOST))
                .extracting(Report.Incident::round)
                .containsExactly(0L);
        assertThat(of(fixture, Kind.WORKER_RETURNED))
                .extracting(Report.Incident::round)
                .containsExactly(1L);
    }

    /** Some rounds are missed by chance, all of very many are not. */
    @Test
    void namesWhoIsNeverInTime() {
        assertThat(absent(lateFrom(2, 12))).isEmpty();
        assertThat(absent(lateFrom(2, 60))).isEmpty();
        assertThat(absent(lateFrom(2, 66))).containsExactly(new Report.Absent(2, 2));
        assertThat(absent(lateFrom(0, 15))).isEmpty();
        assertThat(absent(lateFrom(0, 16))).containsExactly(new Report.Absent(2, 0));
    }

    /** Rounds of which the last worker answers only those before {@code first} by the deadline. */
    private static ServerFixture lateFrom(int first, int rounds) {
        Participation half = new Participation(Sampling.everyone(N), 0.5, new Participation.Deadline(100));
        ServerFixture fixture = new ServerFixture(ServerFixture.gradientDescent(N), half, N, rounds);
        for (int round = 0; round < rounds; round++) {
            if (round >= first) {
                fixture.out.sent.removeIf(sent -> sent.to() == 2);
            }
            fixture.round();
            fixture.server.onTimer(new Timer(Timer.Cause.DEADLINE, round), fixture.out);
        }
        return fixture;
    }

    /** Who was not drawn has missed nothing. */
    @Test
    void doesNotNameWhoIsNotAsked() {
        Sampling others = new Sampling() {
            @Override
            public int[] sample(long round) {
                return new int[] {0, 1};
            }

            @Override
            public double probability() {
                return 0.5;
            }
        };
        Participation some = new Participation(others, 1, Participation.Deadline.NONE);
        ServerFixture fixture = new ServerFixture(ServerFixture.gradientDescent(N), some, N, 100);
        for (int round = 0; round < 100; round++) {
            fixture.round();
        }
        assertThat(absent(fixture)).isEmpty();
    }
}
