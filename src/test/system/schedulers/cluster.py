"""The Kubernetes of kube.sh, as the user of docs/deploy/kubernetes.md sees it."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from rig.paths import ROOT

HERE = Path(__file__).parent
PAGE = ROOT / "docs/deploy/kubernetes.md"
NODES = "node1 node2 node3"
POLL_SECONDS = 3


class Cluster:
    def __init__(self, folder: Path) -> None:
        self.lab, self.work = folder / "lab", folder / "work"

    def call(self, *words: object) -> str:
        """Runs a command of kube.sh."""
        done = subprocess.run(
            [HERE / "kube.sh", *map(str, words)],
            env={**os.environ, "KUBE_DIR": str(self.lab)},
            cwd=self.work,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
        assert done.returncode == 0, f"{words[-1]}: {done.stdout}{done.stderr}"
        return done.stdout

    def shell(self, line: str, node: str = "") -> str:
        variables = f"KUBECONFIG={self.lab}/kubeconfig", "IMAGE=laconic:0.3.0", f"NODE={node}"
        script = self._line("export SCRIPT")
        return self.call("in", "control", "env", *variables, "bash", "-eo", "pipefail", "-c", f"{script}\n{line}")

    def _line(self, part: str) -> str:
        blocks = re.findall(r"(?s)```sh\n(.*?)```", PAGE.read_text())
        [line] = [each for each in "".join(blocks).splitlines() if part in each]
        return line.partition(" # ")[0]

    def type(self, part: str, more: str = "", node: str = "") -> str:
        """Runs the page's command that has this part."""
        print(time.strftime("%X"), self._line(part), more, node, flush=True)
        return self.shell(f"{self._line(part)} {more}", node)

    def start(self, image: Path) -> None:
        self.work.mkdir()
        for name in "cluster-config", "dashboards", "docs":
            (self.work / name).symlink_to(ROOT / name)
        self.call("up", 3)
        self.call("load", image)
        for part in "create namespace", "label namespace", "set-context":
            self.type(part)
        self._start_prometheus()

    def _start_prometheus(self) -> None:
        """On a node that nothing harms, and from an image of this machine's programs."""
        files = self.work / "prometheus"
        for program in (Path(str(shutil.which(name))) for name in ("prometheus", "promtool")):
            subprocess.run(["install", "-D", program, files / "bin" / program.name], check=True)
            libraries = subprocess.run(["ldd", program], capture_output=True, text=True, check=False).stdout
            for library in re.findall(r"/\S+", libraries):
                subprocess.run(["install", "-D", library, f"{files}{library}"], check=True)
        [name] = re.findall(r"image: (.*)", (ROOT / "dashboards/prometheus-pod.yaml").read_text())
        self.call("on", "node4")
        self.call("image", "pause:1", self.lab / "pause", json.dumps({"Entrypoint": ["/pause", "-P"]}))
        self.call("image", name, files, json.dumps({"Entrypoint": ["/bin/prometheus"], "Env": ["PATH=/bin"]}))
        self.shell(f"kubectl cordon {NODES}")
        self.type("create configmap")
        self.type("prometheus-pod.yaml")
        self.shell(f"kubectl rollout status deploy/prometheus; kubectl cordon node4; kubectl uncordon {NODES}")

    def wait(self, what: str, has_come: Callable[[], object], seconds: float = 600) -> None:
        began = time.monotonic()
        while not has_come():
            if time.monotonic() - began > seconds:
                seen = self.shell("kubectl get pods -o wide; kubectl logs -l role --prefix --tail 30 || true")
                raise AssertionError(f"waited in vain until {what}\n{seen}")
            time.sleep(POLL_SECONDS)
        print(time.strftime("%X"), f"{what} after {time.monotonic() - began:.0f} s", flush=True)

    def get(self, what: str) -> Any:
        return json.loads(self.shell(f"kubectl get --output json {what}"))

    def pods(self, selector: str = "role=machine") -> list[Any]:
        """Without those that are being deleted."""
        items = self.get(f"pods --selector {selector}")["items"]
        return [each for each in items if "deletionTimestamp" not in each["metadata"]]

    def await_training(self, machines: int, without_node: str = "") -> None:
        def is_ready(pod: Any) -> bool:
            return "Ready" in _conditions(pod) and pod["spec"]["nodeName"] != without_node

        self.wait(f"{machines} pods train", lambda: list(map(is_ready, self.pods())) == [True] * machines)

    def await_end(self, job: str = "train") -> str:
        """Returns Complete or Failed."""

        def ends() -> set[str]:
            return _conditions(self.get(f"job/{job}")) & {"Complete", "Failed"}

        self.wait("the Job has ended", ends, 1500)
        return ends().pop()

    def query(self, expression: str) -> list[Any]:
        address = self.pods("app=prometheus")[0]["status"]["podIP"]
        field = shlex.quote(f"query={expression}")
        answer = self.shell(f"curl -sSf --data-urlencode {field} http://{address}:9090/api/v1/query")
        return list(json.loads(answer)["data"]["result"])

    def leaders(self) -> list[Any]:
        """The live pods that lead, as far as Prometheus knows."""
        names = [each["metric"]["instance"] for each in self.query("laconic_leader == 1")]
        return [each for each in self.pods() if each["metadata"]["name"] in names]

    def fetch(self) -> tuple[Any, float]:
        """The run's summary, and the held-out loss that the page's script has saved."""
        result = self.work / "result"
        shutil.rmtree(result, ignore_errors=True)
        self.type("tar -c")
        assert all((result / "run" / name).stat().st_size for name in ("model.safetensors", "report.html"))
        [saved] = result.glob("files/*/held-out-loss.txt")
        return json.loads((result / "run/summary.json").read_text()), float(saved.read_text())


def _conditions(item: Any) -> set[str]:
    return {each["type"] for each in item["status"].get("conditions", []) if each["status"] == "True"}
