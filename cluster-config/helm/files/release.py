"""One Helm release, as a pod sees it through the Kubernetes API. The image need have no client library."""

from __future__ import annotations

import json
import os
import ssl
import urllib.request
from pathlib import Path
from typing import Any

from pods import Pod

ACCOUNT = Path("/var/run/secrets/kubernetes.io/serviceaccount")
TIMEOUT_SECONDS = 10
METRICS_PORT = 9551
FAILURE = "laconic/failure"


def _authority(host: str, port: object) -> str:
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


class Release:
    def __init__(self, name: str) -> None:
        self.name = name
        self._selector = f"labelSelector=app.kubernetes.io/name=laconic,app.kubernetes.io/instance={name}"
        self._server = _authority(os.environ["KUBERNETES_SERVICE_HOST"], os.environ["KUBERNETES_SERVICE_PORT"])
        self._namespace = (ACCOUNT / "namespace").read_text()
        # Python's default context refuses the certificates of older clusters for a missing extension.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(ACCOUNT / "ca.crt")
        self._opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
        )

    def _call(self, group: str, path: str, patch: object = None) -> Any:
        request = urllib.request.Request(
            f"https://{self._server}/{group}/v1/namespaces/{self._namespace}/{path}",
            data=json.dumps(patch).encode() if patch else None,
            method="PATCH" if patch else "GET",
            headers={
                "Authorization": f"Bearer {(ACCOUNT / 'token').read_text()}",  # The token is renewed.
                "Content-Type": "application/merge-patch+json",
            },
        )
        with self._opener.open(request, timeout=TIMEOUT_SECONDS) as answer:
            return json.load(answer)

    def pods(self) -> list[Pod]:
        """Without those that are being deleted, as on a dead node."""
        items = self._call("api", f"pods?{self._selector}")["items"]
        return [Pod.of(each) for each in items if "deletionTimestamp" not in each["metadata"]]

    def machines(self) -> list[str]:
        """Those that are not freed yet."""
        items = self._call("apis/apps", f"deployments?{self._selector},role=machine")["items"]
        return [each["metadata"]["name"] for each in items if each["spec"]["replicas"]]

    def free(self, machine: str) -> None:
        self._call("apis/apps", f"deployments/{machine}/scale", {"spec": {"replicas": 0}})

    def page(self, pod: Pod, path: str) -> str:
        """Empty if the pod does not answer."""
        url = f"http://{_authority(pod.address, METRICS_PORT)}{path}"
        try:
            with self._opener.open(url, timeout=TIMEOUT_SECONDS) as answer:
                return str(answer.read().decode())
        except OSError:
            return ""

    def live_page(self, pod: Pod) -> str:
        """The page's data as JSON; empty if the pod does not answer."""
        return self.page(pod, f"/{os.environ['LACONIC_PAGE_KEY']}/live.json")

    def _job(self, patch: object = None) -> Any:
        return self._call("apis/batch", f"jobs/{self.name}", patch)

    def failure(self) -> str:
        """What `record_failure` has stored, perhaps in an earlier pod."""
        return str(self._job()["metadata"].get("annotations", {}).get(FAILURE, ""))

    def record_failure(self, cause: str) -> None:
        self._job({"metadata": {"annotations": {FAILURE: cause}}})

    def allow_no_retry(self) -> None:
        self._job({"spec": {"backoffLimit": self._job()["status"].get("failed", 0)}})
