"""What Helm makes of the chart. test_kubernetes.py installs it."""

import re
import signal
import subprocess

import pytest
import yaml
from rig.paths import ROOT

CHART = ROOT / "cluster-config/helm"
SCRIPT = ROOT / "docs/examples/kubernetes/train.py"
LEAST = "--set=image=laconic:1", f"--set-file=script={SCRIPT}"


def helm(*words):
    return subprocess.run(["helm", *words, "--kube-version=1.31.0"], capture_output=True, text=True, check=False)


def rendered(*words):
    done = helm("template", "train", CHART, "--namespace=team", *words)
    assert done.returncode == 0, done.stderr
    return {f"{each['kind']}/{each['metadata']['name']}": each for each in yaml.safe_load_all(done.stdout) if each}


def pod(workload):
    return workload["spec"]["template"]["spec"]


def test_helm_finds_no_fault():
    done = helm("lint", "--strict", CHART, *LEAST)
    assert done.returncode == 0, done.stdout


def test_the_chart_has_the_programs_version():
    version = re.search("<version>(.*?)<", (ROOT / "pom.xml").read_text())[1]
    assert yaml.safe_load((CHART / "Chart.yaml").read_text())["appVersion"] == version


def test_all_pods_meet_the_restricted_standard():
    pods = [pod(each) for each in rendered(*LEAST).values() if each["kind"] in ("Deployment", "Job")]
    assert len(pods) == 5
    for each in pods:
        [container] = each["containers"]
        assert each["securityContext"]["runAsNonRoot"]
        assert each["securityContext"]["seccompProfile"] == {"type": "RuntimeDefault"}
        assert container["securityContext"]["allowPrivilegeEscalation"] is False
        assert container["securityContext"]["capabilities"] == {"drop": ["ALL"]}
        assert set().union(*each["volumes"]) <= {"name", "configMap", "emptyDir", "persistentVolumeClaim"}
        assert {mount["name"] for mount in container["volumeMounts"]} == {volume["name"] for volume in each["volumes"]}


def test_the_defaults_have_standbys_a_new_secret_and_no_shared_volume():
    made = rendered(*LEAST)
    leaders = [pod(made[f"Deployment/train-{number}"]) for number in range(3)]
    addresses = [f"{each['hostname']}.{each['subdomain']}.team.svc.cluster.local:2551" for each in leaders]
    assert made["ConfigMap/train"]["data"]["LACONIC_LEADERS"] == ",".join(addresses)
    assert made["Secret/train"] != rendered(*LEAST)["Secret/train"]
    assert made["PersistentVolumeClaim/train-keeper"]["spec"]["accessModes"] == ["ReadWriteOnce"]
    assert made["ConfigMap/train-script"]["data"]["train.py"] == SCRIPT.read_text()


@pytest.mark.parametrize(
    ("values", "members"),
    [
        ("machines=3", "2..8"),
        ("machines=12", "2..12"),
        ("machines=4,gossip=ring", "4"),
        ("elastic=false", "3"),
        ("method=mcm", "3"),
        ("method=auto", "2..8"),
    ],
)
def test_the_members(values, members):
    variables = rendered(*LEAST, f"--set={values}")["ConfigMap/train"]["data"]
    assert variables["LACONIC_MEMBERS"] == members
    assert ("LACONIC_ELASTIC" in variables) == (".." in members)


def test_the_values_reach_the_machines():
    made = rendered(
        "--set=image=a:1,script=/srv/main.py,gpus=2,method=choco,gossip=ring,faults=x,prometheus.podMonitor=true",
        "--set=options={--strict}",
        '--set-json=arguments=["--rate","0.01",5000000]',
        f"--set-file=prometheus.rules={ROOT}/dashboards/alerts.yml",
    )
    [container] = pod(made["Deployment/train-2"])["containers"]
    assert " ".join(container["args"]).endswith(
        "--method choco --gossip ring --faults /etc/laconic/faults.conf --processes-per-worker 2 "
        "--strict main.py --rate 0.01 5000000"
    )
    assert container["resources"]["limits"]["nvidia.com/gpu"] == "2"
    assert made["PrometheusRule/train"]["spec"] == yaml.safe_load((ROOT / "dashboards/alerts.yml").read_text())
    assert "PodMonitor/train" in made


def templates(*words):
    """Of the machines', the keeper's and the supervisor's pods."""
    made = rendered(*LEAST, *words)
    return [made[name]["spec"]["template"] for name in ("Deployment/train-1", "Deployment/train-keeper", "Job/train")]


def test_a_replacement_avoids_only_the_other_machines():
    machine = templates()[0]
    [rule] = machine["spec"]["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"]
    [others] = rule["podAffinityTerm"]["labelSelector"]["matchExpressions"]
    assert others == {"key": "machine", "operator": "NotIn", "values": [machine["metadata"]["labels"]["machine"]]}


SEEN = 'env=[{"name":"LACONIC_GPUS_PER_WORKER","value":"8"}]'


@pytest.mark.parametrize(
    ("values", "options", "idles"),
    [
        ("gpus=1", "", False),
        ("gpus=8", "--processes-per-worker 8", False),
        ('gpus=8,options=["--processes-per-worker",4]', "--processes-per-worker 4", True),
        ('gpus=8,options=["--processes-per-worker=8"]', "--processes-per-worker=8", False),
        ('gpus=8,options=["--set","problem.processes-per-worker=1"]', "--set problem.processes-per-worker=1", True),
        (f"gpus=8,{SEEN}", "", False),
    ],
)
def test_each_gpu_gets_a_process_unless_the_user_decides(values, options, idles):
    made = rendered(*LEAST, f"--set-json={values}")
    [container] = pod(made["Deployment/train-0"])["containers"]
    assert container["args"][5:] == [*options.split(), "train.py"]
    assert (
        made["ConfigMap/train"]["data"]["LACONIC_RESERVED_GPUS"] == container["resources"]["limits"]["nvidia.com/gpu"]
    )
    command = ["helm", "install", "train", CHART, "--dry-run=client", *LEAST, f"--set-json={values}"]
    assert ("stay idle" in subprocess.check_output(command, text=True).partition("\nNOTES:")[2]) == idles


@pytest.mark.parametrize(
    ("word", "number"),
    [
        ("--set=user=auto", 10001),
        ("--set-json=user=1000680000", 1000680000),
        ("--set=user=cluster", None),
        ("--api-versions=security.openshift.io/v1", None),
    ],
)
def test_the_cluster_may_choose_the_user(word, number):
    for each in templates(word):
        context = each["spec"]["securityContext"]
        assert [context.get(key) for key in ("runAsUser", "runAsGroup", "fsGroup")] == [number] * 3
        assert context["runAsNonRoot"]


def test_labels_annotations_and_an_account_reach_the_pods():
    values = "podLabels.team=7,podAnnotations.gke-gcsfuse/volumes=true,serviceAccountName=reader"
    pods = templates(f"--set={values}", r"--set=podLabels.sidecar\.istio\.io/inject=true")
    for each in pods:
        assert each["metadata"]["labels"]["team"] == "7"
        assert each["metadata"]["annotations"]["gke-gcsfuse/volumes"] == "true"
        assert each["metadata"]["labels"]["role"] == each["spec"]["containers"][0]["name"]
    assert [each["metadata"]["labels"]["sidecar.istio.io/inject"] for each in pods] == ["true", "true", "false"]
    assert [each["spec"].get("serviceAccountName") for each in pods] == ["reader", None, "train-supervisor"]


def test_with_a_secret_of_the_user_the_chart_is_the_same_each_time():
    made = rendered(*LEAST, "--set=existingSecret=mine")
    assert made == rendered(*LEAST, "--set=existingSecret=mine")
    for name in "Deployment/train-0", "Deployment/train-keeper":
        assert {"secretRef": {"name": "mine"}} in pod(made[name])["containers"][0]["envFrom"]


def test_a_state_on_another_volume_does_not_count_against_the_disk():
    assert rendered(*LEAST)["ConfigMap/train"]["data"]["LACONIC_RESERVED_DISK"] == "10Gi"
    made = rendered(*LEAST, '--set-json=env=[{"name":"LACONIC_STATE","value":"/data"}]')
    assert "LACONIC_RESERVED_DISK" not in made["ConfigMap/train"]["data"]


@pytest.mark.parametrize(
    ("handler", "code"), [("", 128 + signal.SIGTERM), ("trap 'kill $!; exit 3' TERM; sleep 60 &", 3)]
)
def test_a_member_is_not_its_containers_first_process_and_gets_sigterm(handler, code):
    for each in templates()[:2]:
        assert each["spec"]["containers"][0]["command"][:2] == ["sh", "/etc/laconic/init.sh"]
    member = f"{handler} echo $PPID; {'wait' if handler else 'exec sleep 60'}"
    with subprocess.Popen(["sh", CHART / "files/init.sh", "sh", "-c", member], stdout=subprocess.PIPE) as first:
        assert int(first.stdout.readline()) == first.pid
        first.terminate()
        assert first.wait(50) == code


@pytest.mark.parametrize(
    ("words", "named"),
    [
        (LEAST[1:], "image is missing"),
        ([LEAST[0], "--set=script=train.py"], "--set-file script=train.py"),
        ([*LEAST, "--set=modules.net=net.py"], "net.py is a file's name"),
        (["--is-upgrade", "--set=machines=4"], "--reuse-values"),
        ([*LEAST, "--set=machine=4"], "machine"),
        ([*LEAST, "--set=machines=0"], "machines"),
        ([*LEAST, "--set=memory=4GB"], "memory"),
        ([*LEAST, "--set=user=0"], "user"),
        ([*LEAST, "--set=user=root"], "user"),
        ([*LEAST, "--set=podLabels.role=ml"], "podLabels has role"),
    ],
)
def test_a_mistake_is_named(words, named):
    done = helm("template", "train", CHART, *words)
    assert done.returncode != 0
    assert named in done.stderr
