package laconic.command.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import laconic.command.launcher.Launcher;
import laconic.command.launcher.Variables;
import laconic.experiment.BadInputException;
import laconic.job.MemberRange;
import laconic.job.setup.MachineName;
import laconic.network.ClusterException;
import laconic.network.auth.Token;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests what {@code laconic join} understands of a launcher's variables. */
class JoinPlaceTest {

    private static final String BATCH = "SLURM_JOB_ID=41 SLURM_JOB_NODELIST=n[1-8] SLURM_PROCID=0 SLURM_LOCALID=0";
    private static final String SLURM = BATCH + " SLURM_STEP_ID=0 SLURM_STEP_NODELIST=n[1-4] SLURM_STEP_NUM_TASKS=8";
    private static final String KUBEFLOW =
            "PET_MASTER_ADDR=a-0-0-node-0-0.a-0-0 PET_MASTER_PORT=29500 PET_NNODES=2 PET_NODE_RANK=1";
    private static final String SKY =
            "SKYPILOT_NODE_IPS=10.0.0.4\n10.0.0.3\n10.0.0.2\n10.0.0.1\n SKYPILOT_NODE_RANK=3 SKYPILOT_TASK_ID=sky_1-0";
    private static final String CHART = "LACONIC_LEADERS=a:1,b:1 LACONIC_MEMBERS=2..8 LACONIC_RUN=first";

    /** A later assignment wins. */
    private static Variables variables(String assignments) {
        Map<String, String> values = new HashMap<>(Map.of("LACONIC_SECRET", "s".repeat(32)));
        for (String each : assignments.split(" ", -1)) {
            values.put(each.split("=", 2)[0], each.split("=", 2)[1]);
        }
        return new Variables(values);
    }

    private static JoinPlace place(String assignments, String... options) {
        JoinPlace place = CommandLine.populateCommand(new JoinPlace(), options);
        place.invitation.variables = variables(assignments);
        place.check();
        return place;
    }

    private static Token token(String assignments, String... options) throws ClusterException {
        return place(assignments, options).invitation.read().token();
    }

    private static String hosts(String assignments) throws ClusterException {
        return token(assignments).address().replaceAll(":2[0-9]{4}", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            one one
            gpu[08-11] gpu08,gpu09,gpu10
            n[9-10] n9,n10
            a[3,007],b.x,c a3,a007,b.x
            a,b[1-99999999999]-ib a,b1-ib,b2-ib
            r[1-2]n[1,5] r1n1,r1n5,r2n1
            """)
    void theFirstThreeNodesOfAStepMayLead(String list, String leaders) throws Exception {
        assertThat(hosts(SLURM + " SLURM_STEP_NODELIST=" + list)).isEqualTo(leaders);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n[1-", "n[]", "n[3-1]", "n[a-c]", "a,,b", ",", ""})
    void aDamagedListIsRefusedByName(String list) {
        assertThatThrownBy(() -> token(SLURM + " SLURM_STEP_NODELIST=" + list))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("SLURM_STEP_NODELIST");
    }

    @Test
    void eachTaskIsAMachineAndOneOnANodeMayLead() {
        JoinPlace second = place(SLURM + " SLURM_PROCID=3 SLURM_LOCALID=1");
        assertThat(second.members()).contains(new MemberRange(8, 8));
        assertThat(second.name()).isEqualTo("task-3");
        assertThat(second.mayLead()).isFalse();
        assertThat(place(SLURM).mayLead()).isTrue();
    }

    @Test
    void aRestartedJobKeepsItsRunAndAnotherJobHasItsOwn() throws Exception {
        assertThat(token(SLURM).serverName())
                .isEqualTo(token(SLURM + " SLURM_STEP_NODELIST=m[5-8] SLURM_STEP_ID=1")
                        .serverName())
                .isEqualTo(
                        token(SLURM + " SLURM_JOB_ID=42 LACONIC_RUN=slurm-41").serverName())
                .isNotEqualTo(token(SLURM + " SLURM_JOB_ID=42").serverName());
        assertThat(token(SKY).serverName())
                .isEqualTo(token(SKY + " SKYPILOT_NODE_IPS=10.1.1.1").serverName())
                .isNotEqualTo(token(SKY + " SKYPILOT_TASK_ID=sky_2-0").serverName());
    }

    @Test
    void theJobsOfAnArrayHavePortsOfTheirOwn() {
        Launcher slurm = Launcher.of(variables(SLURM)).orElseThrow();
        assertThat(IntStream.range(197_000, 202_000)
                        .mapToObj(job -> slurm.leaders("slurm-" + job).get(0))
                        .distinct()
                        .count())
                .isEqualTo(5000);
    }

    @ParameterizedTest
    @ValueSource(strings = {BATCH, SLURM + " SLURM_STEP_ID=4294967290"})
    void withoutSrunACommandFindsTheRunButCannotJoin(String shell) throws Exception {
        assertThat(token(shell).address()).isEqualTo(token(SLURM).address());
        assertThatThrownBy(place(shell)::members).hasMessageContaining("srun laconic join");
        assertThatThrownBy(place(shell)::mayLead).hasMessageContaining("srun laconic join");
    }

    @Test
    void kubeflowNamesItsPodsAfterTheFirst() {
        assertThat(place(KUBEFLOW).invitation.understood())
                .isEqualTo("this is a run under Kubeflow Trainer, as with --leaders "
                        + "a-0-0-node-0-0.a-0-0:29500,a-0-0-node-0-1.a-0-0:29500 --run a-0-0");
        assertThat(place(KUBEFLOW).members()).contains(new MemberRange(2, 2));
        assertThatThrownBy(() -> token(KUBEFLOW + " PET_MASTER_ADDR=a-master-0"))
                .hasMessageContainingAll("PET_MASTER_ADDR", "--leaders");
    }

    @Test
    void skyPilotWinsOverTheSlurmBelowIt() throws Exception {
        assertThat(hosts(SKY + " " + SLURM)).isEqualTo("10.0.0.4,10.0.0.3,10.0.0.2");
        assertThat(place(SKY).members()).contains(new MemberRange(4, 4));
        assertThat(place(SKY).name()).isEqualTo("node-3");
    }

    @Test
    void laconicsVariablesStandForItsOptions() throws Exception {
        assertThat(place(CHART + " " + SLURM).invitation.understood()).endsWith("--leaders a:1,b:1 --run first");
        assertThat(place(CHART).members()).contains(new MemberRange(2, 8));
        assertThat(place(CHART, "--run", "second").invitation.understood()).endsWith("--run second");
        assertThat(token(CHART, "--leaders", "c:1").address()).isEqualTo("c:1");
        assertThatThrownBy(place(CHART + " LACONIC_MEMBERS=many")::members)
                .hasMessageStartingWith("LACONIC_MEMBERS many");
    }

    @ParameterizedTest
    @ValueSource(strings = {SLURM, BATCH, KUBEFLOW, SKY, CHART})
    void anotherWayInIgnoresTheLauncher(String launcher) {
        for (JoinPlace place : List.of(
                place(launcher, "--server=a:1"),
                place(launcher, "--invite=a:1"),
                place(launcher, "--token=t"),
                place(launcher + " LACONIC_TOKEN=t"))) {
            assertThat(place.hasInvitation()).isFalse();
            assertThat(place.members()).isEmpty();
            assertThat(place.name()).isEqualTo(MachineName.ofHost());
        }
    }

    @Test
    void typedLeadersKeepTheirRunInEveryJob() throws Exception {
        assertThat(token(SLURM, "--leaders=a:1").serverName())
                .isEqualTo(token("A=b", "--leaders=a:1").serverName());
    }

    @Test
    void eachLauncherSaysHowToGiveASecret() {
        Map.of(
                        SLURM,
                        "before sbatch",
                        KUBEFLOW,
                        "spec.trainer.env",
                        SKY,
                        "--secret LACONIC_SECRET",
                        CHART + " KUBERNETES_SERVICE_HOST=a",
                        "secretKeyRef")
                .forEach((launcher, advice) -> assertThatThrownBy(() -> token(launcher + " LACONIC_SECRET="))
                        .isInstanceOf(BadInputException.class)
                        .hasMessageContaining(advice));
    }
}
