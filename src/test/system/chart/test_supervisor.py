"""The supervisor's decisions, with a stand-in for the cluster."""

import json
from dataclasses import replace

import pytest
from pods import Exit, Pod
from supervisor import Supervisor


class Cluster:
    name = "train"

    def __init__(self):
        self.running = {name: Pod(name, "machine", is_ready=True, is_running=True) for name in "abc"}
        self.status, self.cause, self.may_retry, self.now = "unfinished 0 ", "", True, 0
        self.step, self.run = 0, None
        self.supervisor = Supervisor(self, 0)

    def pods(self):
        return [*self.running.values(), Pod("keeper", "keeper", is_ready=True)]

    def machines(self):
        return list(self.running)

    def free(self, machine):
        del self.running[machine]

    def live_page(self, pod):
        return json.dumps({"run": self.run})

    def page(self, pod, path):
        return self.status if path == "/status" else f"laconic_leader 1.0\nlaconic_script_step {self.step}\n"

    def failure(self):
        return self.cause

    def record_failure(self, cause):
        self.cause = cause

    def allow_no_retry(self):
        self.may_retry = False

    def after(self, seconds):
        self.now += seconds
        return self.supervisor.look(self.now)

    def change(self, names, **fields):
        self.running.update({name: replace(self.running[name], **fields) for name in names})
        self.after(10)

    def exit(self, names, code, reason="Error"):
        self.change(names, is_ready=False, last_exit=Exit(str(self.now), code, reason, "laconic: no such file\nmore"))


@pytest.fixture
def cluster():
    return Cluster()


def test_a_machine_is_freed_only_after_it_has_delivered(cluster):
    cluster.exit("c", 3)
    cluster.status = "finished 0 done"
    cluster.exit("ab", 0)
    assert cluster.machines() == ["c"]
    cluster.exit("c", 0)
    assert cluster.after(1) == 0


def test_a_result_that_has_suffered_fails_the_job_and_nothing_starts_again(cluster, capsys):
    cluster.status = "finished 1 done"
    cluster.exit("abc", 1)
    assert cluster.machines() == []
    assert cluster.after(1) == 1 and not cluster.may_retry
    said = capsys.readouterr().out
    assert "this fetches its model" in said and "continue" not in said


def test_the_last_copy_waits_for_the_keeper(cluster):
    cluster.status = ""
    cluster.exit("bc", 0)
    assert cluster.after(7200) is None
    assert cluster.machines() == ["a"]


@pytest.mark.parametrize(
    ("times", "code", "reason", "cause"),
    [(2, 137, "OOMKilled", "lack of memory"), (2, 2, "Error", "no such file"), (3, 1, "Error", "no such file")],
)
def test_an_error_that_repeats_fails_the_job_also_under_a_new_supervisor(cluster, times, code, reason, cause):
    for _ in range(times):
        assert len(cluster.machines()) == 3
        cluster.exit("abc", code, reason)
    assert Supervisor(cluster, 0).look(0) == 1
    assert cause in cluster.cause
    assert not cluster.may_retry


def test_one_bad_machine_fails_the_job_only_if_nobody_trains(cluster):
    for _ in range(20):
        cluster.exit("a", 2)
        assert cluster.after(300) is None
    cluster.change("bc", is_ready=False)
    cluster.after(1800)
    assert cluster.after(1) == 1


@pytest.mark.parametrize(("steps", "goes_on"), [(100, True), (0, False)])
def test_rare_failures_are_forgotten_if_the_run_gets_further(cluster, steps, goes_on):
    cluster.after(1)
    for _ in range(5):
        cluster.exit(cluster.machines(), 1)
        cluster.step += steps
        cluster.change(cluster.machines(), is_ready=True)
        cluster.after(1000)
    assert bool(cluster.machines()) == goes_on


def test_files_that_never_arrive_fail_the_job(cluster):
    cluster.status = "finished 0 done"
    cluster.exit("ab", 0)
    cluster.after(7200)
    assert cluster.after(1) == 1
    assert "the files of c" in cluster.cause


def described(role, **states):
    """A pod as the API has it, with these containers in the order of their names."""
    statuses = [{"name": name, "state": state} for name, state in sorted(states.items())]
    status = {"phase": "Running", "containerStatuses": statuses}
    return Pod.of({"metadata": {"labels": {"role": role}}, "spec": {"hostname": "a"}, "status": status})


@pytest.mark.parametrize("sidecar", ["istio-proxy", "proxy"])
def test_a_sidecar_does_not_hide_a_machines_exit(sidecar):
    pod = described("machine", machine={"terminated": {"finishedAt": "1", "exitCode": 2}}, **{sidecar: {"running": {}}})
    assert (pod.is_running, pod.last_exit.code) == (False, 2)
    pod = described("machine", machine={"running": {}}, **{sidecar: {"waiting": {"message": "no image"}}})
    assert (pod.is_running, pod.last_exit, pod.obstacle) == (True, None, "no image")


def test_what_keeps_the_job_from_ending_is_named_once(cluster, capsys):
    pods, cluster.status = cluster.pods(), ""
    cluster.pods = lambda: [*pods, described("supervisor", supervisor={"running": {}}, agent={"running": {}})]
    for _ in range(4):
        cluster.after(30)
    said = capsys.readouterr().out
    assert said.count("its pod's container agent runs") == said.count("does not answer the supervisor") == 1


def test_the_runs_warnings_are_told_once(cluster, capsys):
    for cluster.run in None, {}, {"warnings": ["One."]}, {"warnings": ["One.", "Two."]}:
        cluster.after(30)
    said = capsys.readouterr().out
    assert said.count("warning: One.") == said.count("warning: Two.") == 1


def test_an_eviction_for_the_disk_names_the_value():
    assert "value disk" in Exit("1", -1, "Evicted", "Pod ephemeral local storage usage exceeds the limit.").cause


def test_a_majority_on_one_node_is_named_with_the_way_to_move_a_pod(cluster, capsys):
    for name in "abc":
        cluster.change(name, node=f"node-{name}")
    assert "share" not in capsys.readouterr().out
    cluster.change("c", node="node-a")
    cluster.after(60)
    [line] = [each for each in capsys.readouterr().out.splitlines() if "share" in each]
    assert "a, c share the node node-a" in line and "delete pod -l machine=c" in line
