"""usage: supervisor.py RELEASE

Tells how a run is going, frees its machines at its end, and ends with its result. The training does not need it.
"""

from __future__ import annotations

import http.client
import json
import re
import sys
import textwrap
import time

from pods import Exit, Failures, Pod, crowded
from release import METRICS_PORT, Release

POLL_SECONDS = 3
PROGRESS_SECONDS = 30

SILENCE_SECONDS = 60
"""A ready keeper that has not answered for so long is named."""

DELIVERY_SECONDS = 2 * 3600
"""When the keeper has the run directory, a machine may take so long to deliver its script's files."""


def say(text: str) -> None:
    print(time.strftime("%Y-%m-%d %H:%M:%S"), text)


class Supervisor:
    def __init__(self, release: Release, now: float) -> None:
        self.release = release
        self.failures = Failures(now)
        self.cause = release.failure()
        self.ended_at: float | None = None
        self.earlier_exits: set[Exit | None] = {None}
        self.step: float | None = None
        self.told: set[str] = set()
        self.told_at = now
        self.warnings: set[str] = set()
        self.keeper_silent_since: float | None = None

    def look(self, now: float) -> int | None:
        """Returns the Job's exit code, when all machines are free."""
        pods, names = self.release.pods(), self.release.machines()
        machines = [each for each in pods if each.name in names]
        state, code, reason = self._ask_keeper(pods)
        is_silent = state == "unknown" and any(each.role == "keeper" and each.is_ready for each in pods)
        self.keeper_silent_since = (self.keeper_silent_since or now) if is_silent else None
        if state in ("finished", "stopped"):
            self.ended_at = now if self.ended_at is None else self.ended_at
            if not names:
                return self._conclude(f"{reason} (exit code {code})" if code else self.cause, state == "finished")
            if now - self.ended_at >= DELIVERY_SECONDS and not self.cause:
                self._give_up(f"the keeper has the run directory, but may lack the files of {', '.join(names)}")
        elif self.cause and not names:
            return self._conclude(self.cause)
        elif not self.cause and self.ended_at is None:
            self._follow(pods, machines, names, now)
        for name in names:
            if self.cause or self._is_done([each for each in machines if each.name == name]):
                self.release.free(name)
                say(f"{name} is freed")
        return None

    def _ask_keeper(self, pods: list[Pod]) -> tuple[str, int, str]:
        for pod in pods:
            if pod.role == "keeper" and pod.is_ready and (status := self.release.page(pod, "/status")):
                state, code, reason = status.split(" ", 2)
                return state, int(code), reason
        return "unknown", 0, ""

    def _is_done(self, pods: list[Pod]) -> bool:
        """A machine exits only after it has delivered its files. Kubernetes would then start it again."""
        if any(each.last_exit and each.last_exit.code == 0 for each in pods):
            return True
        delivers = any(each.is_running and each.last_exit in self.earlier_exits for each in pods)
        return self.ended_at is not None and not delivers

    def _follow(self, pods: list[Pod], machines: list[Pod], names: list[str], now: float) -> None:
        for name, end in self.failures.update(machines, self.step, now):
            self.earlier_exits.add(end)
            say(f"{name} has failed ({end.cause}). Its last lines:\n{textwrap.indent(end.output.strip(), '    ')}")
        self._tell(pods, [each for each in machines if each.is_ready], len(names), now)
        if cause := self.failures.cause_to_give_up(names, now):
            self._give_up(cause)

    def _give_up(self, cause: str) -> None:
        self.release.record_failure(cause)
        self.cause = cause

    def _tell(self, pods: list[Pod], ready: list[Pod], wanted: int, now: float) -> None:
        lines = {f"{each.name} cannot start: {each.obstacle}" for each in pods if each.obstacle}
        for pod in pods:
            if pod.role == "keeper" and pod.last_exit and not pod.is_ready:
                lines.add(f"{pod.name} has failed ({pod.last_exit.cause})")
            elif pod.role == "keeper" and not pod.is_running:
                lines.add(f"{pod.name} is not running yet; if that lasts, kubectl describe pod -l role=keeper says why")
            elif pod.role == "supervisor" and pod.sidecars:
                lines.add(
                    f"the Job cannot end while its pod's container {', '.join(pod.sidecars)} runs, but this log will "
                    "have the run's end; podLabels or podAnnotations can keep a sidecar out"
                )
        if together := crowded([each for each in pods if each.role == "machine"], wanted):
            lines.add(
                f"{', '.join(each.name for each in together)} share the node {together[0].node}, whose loss would "
                f"pause the training; if another node has room, kubectl delete pod -l machine={together[-1].name} "
                "moves one"
            )
        if self.keeper_silent_since and now - self.keeper_silent_since >= SILENCE_SECONDS:
            lines.add(
                "the keeper is ready, but does not answer the supervisor, so the Job cannot end; "
                f"a network policy or a service mesh must admit plain HTTP to the run's port {METRICS_PORT}"
            )
        for line in sorted(lines - self.told):
            say(line)
        count = f"{len(ready)} of {wanted} machines train"
        if count not in self.told or now - self.told_at >= PROGRESS_SECONDS:
            say(count + self._progress(ready))
            self.told_at = now
        self.told = lines | {count}

    def _progress(self, ready: list[Pod]) -> str:
        for pod in ready:
            metrics = dict(re.findall(r"(?m)^laconic_(\w+) ([-0-9]\S*)$", self.release.page(pod, "/metrics")))
            if float(metrics.get("leader", 0)):
                self._tell_warnings(pod)
                if "script_step" not in metrics:
                    return f"; {pod.name} leads"
                step = float(metrics["script_step"])
                self.step = max(step, self.step or 0)
                return f"; {pod.name} leads; step {step:.0f}"
        return ""

    def _tell_warnings(self, leader: Pod) -> None:
        try:
            warnings = json.loads(self.release.live_page(leader))["run"]["warnings"]
        except (ValueError, KeyError, TypeError):  # The run has not begun.
            return
        for text in warnings:
            if text not in self.warnings:
                say(f"warning: {text}")
        self.warnings.update(warnings)

    def _conclude(self, failure: str, has_result: bool = False) -> int:
        if has_result or not failure:
            fetch = f"kubectl exec deploy/{self.release.name}-keeper -- tar -c result | tar -x"
            say(f"the run has finished; this fetches its model and its report: {fetch}")
        if not failure:
            return 0
        self.release.record_failure(failure)
        self.release.allow_no_retry()
        say(f"the job has failed: {failure}")
        if not has_result:
            say("helm uninstall and helm install continue an unfinished run from the keeper's checkpoint, if any")
        return 1


def main() -> int:
    supervisor = Supervisor(Release(sys.argv[1]), time.monotonic())
    while True:
        try:
            if (code := supervisor.look(time.monotonic())) is not None:
                return code
        except (OSError, http.client.HTTPException) as error:
            say(f"the Kubernetes API does not serve the supervisor ({error}); retrying")
        time.sleep(POLL_SECONDS)


if __name__ == "__main__":
    sys.exit(main())
