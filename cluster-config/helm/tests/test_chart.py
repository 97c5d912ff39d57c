"""What Helm makes of the chart. The lab's test_kubernetes.py installs it."""

import re
import subprocess
from pathlib import Path

import pytest
import yaml

CHART = Path(__file__).parents[1]
ROOT = CHART.parents[1]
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
    [("machines=3", "2..8"), ("machines=12", "2..12"), ("machines=4,gossip=ring", "4"), ("elastic=false", "3")],
)
def test_the_members(values, members):
    variables = rendered(*LEAST, f"--set={values}")["ConfigMap/train"]["data"]
    assert variables["LACONIC_MEMBERS"] == members
    assert ("LACONIC_ELASTIC" in variables) == (".." in members)


def test_the_values_reach_the_machines():
    made = rendered(
        "--set=image=a:1,script=/srv/main.py,gpus=2,gossip=ring,faults=x,prometheus.podMonitor=true",
        "--set=options={--strict}",
        '--set-json=arguments=["--rate","0.01",5000000]',
        f"--set-file=prometheus.rules={ROOT}/dashboards/alerts.yml",
    )
    [container] = pod(made["Deployment/train-2"])["containers"]
    assert " ".join(container["args"]).endswith(
        "--gossip ring --faults /etc/laconic/faults.conf --strict main.py --rate 0.01 5000000"
    )
    assert container["resources"]["limits"]["nvidia.com/gpu"] == "2"
    assert made["PrometheusRule/train"]["spec"] == yaml.safe_load((ROOT / "dashboards/alerts.yml").read_text())
    assert "PodMonitor/train" in made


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
    ],
)
def test_a_mistake_is_named(words, named):
    done = helm("template", "train", CHART, *words)
    assert done.returncode != 0
    assert named in done.stderr
