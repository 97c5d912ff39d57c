package laconic.simulator;

import static laconic.experiment.FaultsConfig.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import laconic.experiment.FaultsConfig.Crash;
import laconic.node.Durable;
import laconic.node.Odds;
import laconic.node.Report;
import laconic.node.Report.Incident.Kind;
import laconic.node.server.Participations;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a simulated server that crashes and restarts from its disk. */
class ServerCrashTest {

    private static final long MILLI = 1_000_000;
    private static final Network CALM = new Network(3 * MILLI, 1e7, 1e8, 5 * MILLI, 0, 1, Odds.NONE);

    private static List<Crash> crashes(long seed) {
        List<Crash> crashes = new ArrayList<>();
        long at = 0;
        for (int k = 0; k < 4; k++) {
            at += (37 + 11 * seed + 53 * k) * MILLI;
            long away = k % 2 == 0 ? 1 : 40 * MILLI;
            crashes.add(new Crash(SERVER, at, at + away));
            at += away;
        }
        return crashes;
    }

    private static Scenario run(MethodCase method, Durable.Mode mode, long diskNanos, long seed) {
        Quadratics problem = new Quadratics(4, 8, 0.1, seed);
        return new Scenario(method.method(problem), problem, Participations.full(4), 200 * MILLI, seed)
                .durable(mode, 10, diskNanos)
                .run(CALM, crashes(seed), seed, 80);
    }

    /** With a log nobody joins, and what the run computes is what it computes without a fault. */
    @ParameterizedTest
    @EnumSource(MethodCase.class)
    void losesNothingThatWasAcknowledged(MethodCase method) {
        for (long seed = 1; seed <= 6; seed++) {
            Scenario scenario = run(method, Durable.Mode.STRICT, seed % 2 * 4 * MILLI, seed);
            assertThat(scenario.finished.outcome()).isEqualTo(Report.Outcome.STOPPED);
            assertThat(scenario.incidents)
                    .noneMatch(i -> i.kind() == Kind.JOINED
                            || i.kind() == Kind.GAP
                            || i.kind() == Kind.DIGEST_MISMATCH
                            || i.kind() == Kind.UNDECODABLE);
            assertThat(scenario.schedule).allMatch(round -> round.responders().length == 4);
            PlainMethods plain = new PlainMethods(scenario.problem, 1, seed);
            assertThat(scenario.finished.model()).containsExactly(method.plain(plain, scenario.schedule));
        }
    }

    /** With snapshots only, rounds are lost and done again, and every worker takes the server's state. */
    @ParameterizedTest
    @EnumSource(MethodCase.class)
    void goesBackToItsSnapshot(MethodCase method) {
        for (long seed = 1; seed <= 6; seed++) {
            Scenario scenario = run(method, Durable.Mode.RELAXED, seed % 2 * 4 * MILLI, seed);
            assertThat(scenario.finished.outcome()).isEqualTo(Report.Outcome.STOPPED);
            assertThat(scenario.count(Kind.JOINED)).isPositive();
            assertThat(scenario.count(Kind.GAP) + scenario.count(Kind.DIGEST_MISMATCH))
                    .isZero();
            PlainMethods plain = new PlainMethods(scenario.problem, 1, seed);
            assertThat(scenario.finished.model()).containsExactly(method.plain(plain, scenario.schedule));
        }
    }
}
