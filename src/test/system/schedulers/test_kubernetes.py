"""The commands of docs/deploy/kubernetes.md on a real Kubernetes. LACONIC_IMAGE may name a tar of image.sh."""

import base64
import json
import os
import re
import subprocess
import time
from pathlib import Path

import pytest
from cluster import HERE, NODES, Cluster
from rig.paths import ROOT

STEPS = 3000
SHORT = "--set 'arguments={1200,0.2}'"
SHORT_RUNS_LOSS = 1.25
"""The script alone reaches 1.157 in 1200 steps, and 2.3 is chance."""


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    folder = tmp_path_factory.mktemp("kube")
    if "LACONIC_IMAGE" not in os.environ:
        subprocess.run([HERE / "image.sh", folder], check=True, timeout=1800)
    started = Cluster(folder)
    try:
        started.start(Path(os.environ.get("LACONIC_IMAGE", folder / "laconic.tar")))
        yield started
    finally:
        started.call("down")


@pytest.fixture
def cluster(lab):
    lab.call("volume", f"volume-{time.monotonic_ns()}")
    yield lab
    print(lab.shell("kubectl logs --selector role --prefix --tail 200 || true"))
    lab.shell("helm uninstall train --ignore-not-found --wait; kubectl delete pvc --all")


def finish(cluster):
    assert cluster.await_end() == "Complete"
    cluster.wait("the machines are free", lambda: not cluster.get("pods --selector role=machine")["items"])
    return cluster.fetch()


def test_one_run_survives_all_and_a_second_run_has_its_loss(cluster):
    cluster.type("helm install")
    cluster.await_training(3)
    cluster.type("delete pod")
    cluster.await_training(3)

    drained = cluster.pods("machine=train-0")[0]["spec"]["nodeName"]
    cluster.type("kubectl drain", node=drained)
    cluster.type("uncordon", node=drained)
    cluster.await_training(3)

    cluster.wait("Prometheus knows the leader", cluster.leaders)
    dead = cluster.leaders()[0]["spec"]["nodeName"]
    print("off:", [each["metadata"]["name"] for each in cluster.pods("role") if each["spec"]["nodeName"] == dead])
    cluster.wait("Prometheus knows the step", lambda: cluster.query("laconic_script_step"))
    [before] = cluster.query("max(laconic_script_step)")
    cluster.call("off", dead)
    cluster.await_training(3, without_node=dead)
    cluster.wait("the alert fires", lambda: "LaconicTakeover" in cluster.type("promtool"))
    cluster.wait("the steps go on", lambda: cluster.query(f"laconic_script_step > {before['value'][1]}"))
    cluster.call("on", dead)

    cluster.type("--reuse-values --set machines=4")
    cluster.await_training(4)
    check_panels(cluster)
    cluster.type("--reuse-values --set machines=3")
    cluster.await_training(3)
    summary, loss = finish(cluster)
    assert summary["steps_trained"] == STEPS

    cluster.type("helm uninstall")
    cluster.type("helm install")
    cluster.await_training(3)
    began = time.monotonic()
    _, undisturbed = finish(cluster)
    print(f"held-out loss {loss:.4f}, undisturbed {undisturbed:.4f}")
    assert loss != undisturbed
    assert loss <= 1.03 * undisturbed
    cluster.wait("only the keeper is scraped", lambda: len(cluster.query("count_over_time(up[75s])")) == 1)
    assert cluster.query(f'ALERTS{{alertstate="firing"}}[{time.monotonic() - began:.0f}s]') == []
    assert cluster.query("ALERTS") == []
    assert "result-" in cluster.shell("kubectl exec deploy/train-keeper -- ls")


def check_panels(cluster):
    text = "".join((ROOT / "dashboards" / name).read_text() for name in ("cluster.json", "script.json"))
    queries = [json.loads(each) for each in re.findall(r'"expr" : (".*")', text)]
    wanted = [each for each in queries if re.search("laconic_(leader|standbys|keeper|script_(step|loss|done))", each)]
    assert len(wanted) >= 7
    for each in wanted:
        assert cluster.query(each.replace("$cluster", "laconic/train").replace("$__rate_interval", "1m")), each


def test_a_run_outlives_all_its_pods_and_a_stop(cluster):
    longer = "--set 'arguments={1200,0.4}'"
    cluster.type("helm install", longer)
    cluster.await_training(3)
    cluster.wait("the keeper has a checkpoint", lambda: "backup" in cluster.shell("kubectl logs deploy/train-keeper"))
    cluster.shell("kubectl delete pod --selector role=machine --grace-period 1")
    cluster.await_training(3)
    assert "its checkpoint is written" in cluster.type("laconic stop")
    assert cluster.await_end() == "Failed"
    cluster.type("helm uninstall")
    cluster.type("helm install", f"{longer} --set memory=3Gi")
    cluster.await_training(3)
    assert "fetched the keeper's checkpoint" in cluster.shell("kubectl logs deploy/train-0")
    summary, loss = finish(cluster)
    print(loss, summary["suffered"])
    assert summary["steps_trained"] == 1200
    assert loss < SHORT_RUNS_LOSS


def test_a_ring_trains_and_admits_nobody_without_the_secret(cluster):
    cluster.type("helm install", f"{SHORT} --set gossip=ring")
    cluster.await_training(3)
    stranger = f"env LACONIC_SECRET={'x' * 32} LACONIC_STATE=/tmp/state laconic join --out /tmp/run quickstart"
    said = cluster.shell(f"kubectl exec deploy/train-keeper -- {stranger} 2>&1 || true")
    assert "all machines need the same invitation" in said
    assert "exit code 2" in said

    secret = base64.b64decode(cluster.get("secret/train")["data"]["LACONIC_SECRET"])
    places = "node?/log/pods/laconic_*/*/*", "node?/lib/kubelet/pods/*/volumes/*empty-dir/state/**/*", "volumes/**/*"
    for place in places:
        files = [each for each in cluster.lab.glob(place) if each.suffix in (".log", ".txt", ".conf")]
        assert files
        assert not [each for each in files if secret in each.read_bytes()]

    _, loss = finish(cluster)
    print("held-out loss", loss)
    assert "choco-sgd" in (cluster.work / "result/run/experiment.conf").read_text()
    assert loss < SHORT_RUNS_LOSS


@pytest.fixture
def managed(cluster):
    cluster.shell(f"kubectl apply -f {HERE}/managed.yaml")
    probe = "kubectl run probe --image pause:1 --namespace default --dry-run=server --output json"
    cluster.wait("the policy holds", lambda: "istio-proxy" in cluster.shell(probe))
    yield cluster
    cluster.shell(f"kubectl delete -f {HERE}/managed.yaml")


def test_a_run_completes_beside_sidecars_and_as_the_clusters_user(managed):
    managed.type("helm install", f"{SHORT} --set user=cluster,disk=0.1M")

    def starting():
        pods = managed.pods("machine=train-2")
        return [each["metadata"]["name"] for each in pods if each["status"]["phase"] == "Running"]

    managed.wait("a pod starts", starting)
    managed.shell(f"kubectl delete pod {starting()[0]} --timeout 40s")  # Its notice is 60 s.
    managed.await_training(3)
    for each in managed.pods() + managed.pods("role=keeper"):
        assert each["status"]["containerStatuses"][0]["name"] == "istio-proxy"
        assert managed.shell(f"kubectl exec {each['metadata']['name']} -- sh -c 'id -u; id -g'").split() == [
            "1000680000",
            "0",
        ]
    summary, loss = finish(managed)
    assert summary["steps_trained"] == 1200
    assert loss < SHORT_RUNS_LOSS
    said = managed.type("kubectl logs")
    assert re.search("warning: .*train-.* the Helm chart's disk is 0.1M", said)
    assert "the run has finished" in said


def test_a_gpu_that_pytorch_does_not_find_fails_the_job_with_its_cause(cluster):
    offer = json.dumps({"status": {"capacity": {"example.com/gpu": "1"}}})
    for node in NODES.split():
        cluster.shell(f"kubectl patch node {node} --subresource status --patch '{offer}'")
    cluster.type("helm install", "--set gpus=1,gpuResource=example.com/gpu")
    assert cluster.await_end() == "Failed"
    assert re.search("the job has failed: .*reserved a GPU.*for CUDA .* finds none", cluster.type("kubectl logs"))


def test_too_little_memory_fails_the_job_with_its_cause(cluster):
    cluster.type("helm install", "--set memory=300Mi")
    assert cluster.await_end() == "Failed"
    assert re.search("the job has failed: .*memory", cluster.type("kubectl logs"))
    cluster.wait("the machines are free", lambda: not cluster.pods())


def test_mcm_on_the_permanent_cluster_outlives_its_server_pod(cluster):
    files = "cluster-config/kubernetes"
    cluster.shell(f"""
        cluster-config/tls/make-certificates.sh tls \
            'pods=*.laconic.pod.cluster.local,*.laconic-server.laconic.svc.cluster.local'
        kubectl create secret generic laconic-tls --from-file=tls/pods
        kubectl apply -f {files} -f {files}/submit
    """)
    try:
        cluster.wait("rounds close", lambda: cluster.query('laconic_rounds_total{component="server"} > 20'))
        assert "completionTime" not in cluster.get("job/laconic-submit")["status"]
        cluster.shell("kubectl delete pod laconic-server-0")
        assert cluster.await_end("laconic-submit") == "Complete"
        said = cluster.shell("kubectl logs job/laconic-submit")
        print(said)
        assert "2000" in said
    finally:
        cluster.shell(f"kubectl delete -f {files} -f {files}/submit")
