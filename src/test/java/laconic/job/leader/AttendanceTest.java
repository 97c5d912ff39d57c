package laconic.job.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import laconic.job.setup.JoinSetup;
import laconic.job.status.Attendee;
import laconic.job.status.MachineNames;
import laconic.job.status.RunStatus;
import laconic.network.routing.ServerEndpoint;
import laconic.node.Report;
import laconic.node.event.RunEvent;
import laconic.node.event.WorkerNames;
import org.junit.jupiter.api.Test;

class AttendanceTest implements ServerAccess {

    private final List<Attendee> connected = new ArrayList<>();
    private final List<String> removed = new ArrayList<>();
    private final MachineNames names = new MachineNames();
    private final Attendance attendance = new Attendance(this);
    private long clock;

    @Override
    public Optional<ServerEndpoint> endpoint() {
        return Optional.empty();
    }

    @Override
    public ServerNetwork network(JoinSetup setup, boolean trains) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<Attendee> attendees() {
        return connected;
    }

    @Override
    public MachineNames names() {
        return names;
    }

    @Override
    public List<String> removed() {
        return removed;
    }

    private List<String> afterJoin(String name, String id) {
        connected.add(new Attendee(id, clock++, name, "10.0.0.1", RunStatus.Role.WORKER, true, true, id::equals));
        return attendance.here().stream().map(Attendee::name).toList();
    }

    private boolean isRemoval(int worker) {
        var lost = new Report.Incident(Report.Incident.Kind.WORKER_LOST, worker, 3, "it cannot be reached");
        return ((Report.Incident) attendance.named(lost)).isRemoval();
    }

    @Test
    void equalNamesStayApartUnderTheNextLeaderWhoeverComesFirst() {
        afterJoin("ubuntu", "a");
        assertThat(afterJoin("ubuntu", "b")).containsExactly("ubuntu", "ubuntu-2");

        names.restore(names.text());
        connected.clear();

        assertThat(afterJoin("ubuntu", "b")).containsExactly("ubuntu-2");
        assertThat(afterJoin("ubuntu", "a")).containsExactly("ubuntu-2", "ubuntu");
    }

    @Test
    void aPodWithANewDiskGetsTheNameOfTheOneThatItReplaces() {
        afterJoin("pod-0", "a");
        connected.clear();

        assertThat(afterJoin("pod-0", "b")).containsExactly("pod-0");
    }

    @Test
    void theWorkerOfARemovedMachineIsNotLost() {
        afterJoin("lima", "a");
        afterJoin("oslo", "b");
        var tags = new WorkerNames(
                Map.of(0, new WorkerNames.Name("lima/a", null), 1, new WorkerNames.Name("oslo/b", null)));
        Report.Script named = (Report.Script) attendance.named(new Report.Script(2, 0, tags));
        removed.add("lima");
        connected.clear();

        assertThat(((WorkerNames) named.event()).of(0)).isEqualTo("lima");
        assertThat(attendance.nameOf("a:2552")).isEqualTo("lima");
        assertThat(List.of(attendance.isRemoved("a:2552"), isRemoval(0))).containsOnly(true);
        assertThat(List.of(attendance.isRemoved("b:2552"), isRemoval(1))).containsOnly(false);
        Report slice = attendance.named(new Report.Script(2, 0, new RunEvent.SliceLost(0, 0, 1, 9, 8)));
        assertThat(((Report.Script) slice).event().text()).contains("because worker 0 was removed");
    }

    @Test
    void norIsTheNumberThatStaysFreeAfterARestart() {
        removed.add("lima");
        afterJoin("north", "a");
        afterJoin("oslo", "b");
        attendance.recall(
                worker -> Optional.of(List.of("north", "lima", "oslo", "pune").get(worker)), true);

        assertThat(isRemoval(2)).isTrue();
        assertThat(isRemoval(3)).isFalse();
    }
}
