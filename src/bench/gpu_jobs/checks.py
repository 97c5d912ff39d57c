"""The part `checks`: the device's tests, and a job by token for each kind of script, beside that script alone."""

from __future__ import annotations

import json
import os
import signal
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import NamedTuple

import torch
from rig.paths import ROOT

from gpu_jobs import corpus, results, sizes
from gpu_jobs.jobs import STOPPED, Job
from gpu_jobs.part import Part
from gpu_jobs.scripts import record
from gpu_jobs.table import Table, require

STEPS, TINY_STEPS = 600, 200
PADDED_SECONDS = 60
"""Of all steps together. A much shorter job would end before the automatic settings have sent the whole model."""

JOB_SECONDS = 240
CORES_PER_JOB = 3
LEAST_GAIN = 0.75
"""A job's loss must fall by this share of the fall of the script alone, with equally many steps in all."""


def _await_training(job: Job) -> None:
    """Waits for some steps, and then slows the steps so that the run outlasts a fault."""
    job.wait("the first steps", lambda: min(len(job.steps(0)), len(job.steps(1))) > TINY_STEPS // 10)
    for folder in job.folders:
        (folder / record.SLOW).touch()


def _await_return(job: Job) -> None:
    """Waits until the second machine steps again, and then lets all steps be quick."""
    before = len(job.steps(1))
    job.wait("the return", lambda: len(job.steps(1)) > before + 2)
    for folder in job.folders:
        (folder / record.SLOW).unlink()


def kill_script(job: Job) -> None:
    _await_training(job)
    pid = record.script_pid(job.folders[1])
    assert pid, "a script that steps has written its number"
    os.kill(pid, signal.SIGKILL)
    _await_return(job)


def kill_machine(job: Job) -> None:
    _await_training(job)
    job.commands[1].kill()
    job.join(1)
    _await_return(job)


def _check_status(job: Job) -> None:
    """Each machine shows its GPU, with some memory in use. A CPU shows none."""
    name = torch.cuda.get_device_name() if record.DEVICE == "cuda" else None

    def shows_gpus() -> bool:
        machines = json.loads(job.ask("status", "--json").splitlines()[-1])["machines"]
        shown = [[gpu["name"] for gpu in each["gpus"] if gpu["used_bytes"] > 0] for each in machines]
        return shown == [[name] if name else []] * len(job.folders)

    job.wait("the GPUs in laconic status", shows_gpus)
    job.ask("status")  # for the logs


def stop_and_continue(job: Job) -> None:
    _await_training(job)
    _check_status(job)
    job.ask("stop")
    job.await_end(STOPPED)
    job.join(0)
    job.join(1)
    _await_return(job)


class Check(NamedTuple):
    script: tuple[str, ...]
    first: tuple[str, ...] = ()  # the first machine's options
    machines: int = 2
    disturb: Callable[[Job], None] = lambda _: None


LOOP = ("loop.py",)
CHECKS = {  # The long ones come first.
    "compile": Check((*LOOP, "--compile")),
    "stop": Check(LOOP, disturb=stop_and_continue),
    "killed-machine": Check(LOOP, disturb=kill_machine),
    "killed-script": Check(LOOP, disturb=kill_script),
    "trainer": Check(("trainer.py",)),
    "lora": Check(("trainer.py", "--lora")),
    "lightning": Check(("convnet.py",)),
    "fsdp2": Check((*LOOP, "--fsdp")),
    "ring": Check(LOOP, ("--gossip", "ring"), machines=3),
    "mcm": Check(LOOP, ("--method", "mcm")),
    "autocast": Check(LOOP),
    "bfloat16": Check((*LOOP, "--precision=bfloat16")),
    "grad-scaler": Check((*LOOP, "--precision=float16")),
    "muon": Check((*LOOP, "--muon")),
}
DEVICE_TESTS = "device-tests"
ROWS = [DEVICE_TESTS, *CHECKS]
COLUMNS = ["first loss", "script alone", "by token", "steps by machine", "warnings"]


class Checks:
    def __init__(self, part: Part, rows: list[str]) -> None:
        self._part, self.table = part, Table(part, rows, COLUMNS)
        self._steps = TINY_STEPS if part.is_tiny else STEPS
        size = sizes.TINY if part.is_tiny else sizes.SMALL
        self._options = [*corpus.make(part, megabytes=10), *size.options(), f"--steps={self._steps}"]

    def device_tests(self) -> None:
        """On a CPU they run on the stand-in device."""
        with self.table.row(DEVICE_TESTS), Job(self._part, DEVICE_TESTS, 0, (), JOB_SECONDS) as job:
            # The tests' scripts are forks. Without NVML, a mere question for GPUs would spoil CUDA for them.
            real = {} if self._part.is_tiny else {"REAL_GPU": "1", "PYTORCH_NVML_BASED_CUDA_CHECK": "1"}
            words = "-m", "pytest", "-v", "-rfEs", "src/test/python/test_device.py"
            job.start_python(0, ROOT, words, PYTHONPATH="", **real)
            job.await_end()
            self._part.say(f"{DEVICE_TESTS}: {job.commands[0].printed().splitlines()[-1].strip('= ')}")

    def alone(self, name: str) -> record.Result:
        with Job(self._part, f"{name}-alone", 1, [*CHECKS[name].script, *self._options], JOB_SECONDS) as job:
            job.start_alone()
            job.await_end()
            return job.result(0)

    def by_token(self, name: str, alone: Future[record.Result]) -> None:
        check = CHECKS[name]
        script = [*check.script, *self._options, f"--step-seconds={PADDED_SECONDS / self._steps}"]
        # NCCL refuses two processes on one GPU.
        is_group = "--fsdp" in script and torch.cuda.device_count() != 1
        with self.table.row(name) as cells, Job(self._part, name, check.machines, script, JOB_SECONDS) as job:
            job.start_by_token(check.first, ["--processes-per-worker", "2"] if is_group else [])
            check.disturb(job)
            job.await_end()
            ends, summary = [job.result(number) for number in range(check.machines)], job.summary()
            steps = [len(job.steps(number)) for number in range(check.machines)]
            cells["by token"] = f"{ends[0].loss:.3f}"
            cells["steps by machine"] = " + ".join(map(str, steps))
            cells["warnings"] = str(len(summary.get("warnings", [])))
            cells["first loss"] = f"{alone.result().first_loss:.3f}"
            cells["script alone"] = f"{alone.result().loss:.3f}"
            require(all(steps), "a machine has taken no step")
            require(summary["steps_trained"] == self._steps, f"{summary['steps_trained']} steps have reached the model")
            results.require_equal(ends, job.folders[:1])
            _compare(ends[0], alone.result())


def _compare(first: record.Result, alone: record.Result) -> None:
    require(alone.loss < alone.first_loss, "the script alone has learnt nothing")
    gain = (alone.first_loss - first.loss) / (alone.first_loss - alone.loss)
    require(gain >= LEAST_GAIN, f"the loss has fallen only {gain:.0%} as far as that of the script alone")


def run(part: Part, rows: list[str]) -> Table:
    checks = Checks(part, rows)
    jobs = max(1, len(os.sched_getaffinity(0)) // CORES_PER_JOB)
    with ThreadPoolExecutor(jobs) as by_token, ThreadPoolExecutor(max(1, jobs // 2)) as beside:
        try:
            waiting, alone = [], {}
            for name in rows:
                if name == DEVICE_TESTS:
                    waiting.append(beside.submit(checks.device_tests))
                    continue
                script = CHECKS[name].script
                if script not in alone:
                    alone[script] = beside.submit(checks.alone, name)
                waiting.append(by_token.submit(checks.by_token, name, alone[script]))
            for each in waiting:
                each.result()
        finally:
            part.end()
    return checks.table
