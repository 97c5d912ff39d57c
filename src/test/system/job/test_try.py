"""Tests `laconic try`. Its machines are on the loopback, so these tests need no root."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
from contextlib import contextmanager, suppress
from pathlib import Path
from xml.etree import ElementTree

import pytest
from rig.paths import LACONIC, ROOT, SCRIPTS

EXAMPLE = ROOT / "src/main/resources/example/laconic_example.py"
MARK = "REHEARSAL_FOLDER"
LIMIT_SECONDS = 400


def processes_of(folder):
    """The live processes that have inherited this folder's mark."""
    found = []
    for environment in Path("/proc").glob("[0-9]*/environ"):
        with suppress(OSError):
            if f"{MARK}={folder}".encode() in environment.read_bytes().split(b"\0"):
                found.append(int(environment.parent.name))
    return found


@contextmanager
def rehearsal(folder, *words):
    """Starts the command in a process group, as a terminal does. Afterwards nothing of it may be left."""
    temporary = folder / "tmp"
    temporary.mkdir()
    options = f"{os.environ.get('JDK_JAVA_OPTIONS', '')} -Djava.io.tmpdir={temporary}"
    process = subprocess.Popen(
        [LACONIC, "try", "--out", "run", *words],
        cwd=folder,
        env={**os.environ, MARK: str(folder), "JDK_JAVA_OPTIONS": options},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    )
    watchdog = threading.Timer(LIMIT_SECONDS, process.kill)
    watchdog.start()
    try:
        yield process
        process.wait()
        end = time.monotonic() + 20
        while processes_of(folder) and time.monotonic() < end:
            time.sleep(0.1)
        assert processes_of(folder) == []
        if process.returncode != -signal.SIGKILL:
            assert list(temporary.iterdir()) == []
    finally:
        watchdog.cancel()
        for each in processes_of(folder):
            with suppress(ProcessLookupError):
                os.kill(each, signal.SIGKILL)


def finished(folder, *words):
    """What a successful rehearsal has printed."""
    with rehearsal(folder, *words) as process:
        printed = process.stdout.read()
        print(printed)
    assert process.returncode == 0
    assert "lac1_" not in printed
    assert re.search(r"live page is at http://127\.0\.0\.1:\d+", printed)
    return printed


def await_line(process, text):
    assert any(text in line for line in process.stdout), f"no line has {text!r}"


@pytest.fixture(autouse=True)
def plain_python(monkeypatch, forked_python):
    """The server of forked scripts would outlive the command."""
    monkeypatch.setenv("LACONIC_PYTHON", sys.executable)


def test_a_script_is_rehearsed_and_ctrl_c_leaves_nothing(tmp_path):
    printed = finished(tmp_path, "--machines", "2", shutil.copy(EXAMPLE, tmp_path))

    assert "test accuracy 0.9" in printed
    assert re.search(r"sent +[\d.]+ MB, which is [\d.]+ times as much", printed)
    assert json.loads((tmp_path / "run/summary.json").read_text())["worker_names"] == ["A", "B"]
    assert "test accuracy 0.9" in (tmp_path / "run/script.txt").read_text()

    stopped = tmp_path / "stopped"
    stopped.mkdir()
    with rehearsal(stopped, "--machines", "2", shutil.copy(EXAMPLE, stopped), "1") as process:
        await_line(process, "their scripts start")
        os.killpg(process.pid, signal.SIGINT)
    assert process.returncode == 130


@pytest.mark.slow
@pytest.mark.parametrize("ending", [signal.SIGTERM, signal.SIGKILL])
def test_status_answers_and_a_signal_to_the_command_alone_ends_all_machines(tmp_path, ending):
    with rehearsal(tmp_path, "--machines", "2", shutil.copy(EXAMPLE, tmp_path), "1") as process:
        await_line(process, "devices = ")
        variables = {**os.environ, "JDK_JAVA_OPTIONS": f"-Djava.io.tmpdir={tmp_path / 'tmp'}"}
        status = subprocess.check_output([LACONIC, "status", "--json"], cwd=tmp_path, env=variables)
        process.send_signal(ending)

    assert [machine["name"] for machine in json.loads(status)["machines"]] == ["A", "B"]


@pytest.mark.slow
def test_the_demonstration_survives_its_crash_and_beats_one_machine(tmp_path, monkeypatch):
    # The run is as a user's: with the optimising compiler, and with the usual time-outs.
    monkeypatch.delenv("JDK_JAVA_OPTIONS")
    monkeypatch.delenv("LACONIC_TIMEOUTS")

    printed = finished(tmp_path)

    assert "Killing machine C" in printed
    assert "Machine C is back" in printed
    losses = {name: float(loss) for name, loss in re.findall(r"^(\S.*?)  +(\d\.\d{3})  ", printed, re.MULTILINE)}
    assert losses["Laconic, 3 machines"] < losses["one machine, same time"] < losses["all-reduce, same time"]
    assert "and returns" in ElementTree.parse(tmp_path / "run/try.svg").getroot().itertext()


@pytest.mark.slow
def test_a_trainer_is_rehearsed(tmp_path):
    pytest.importorskip("transformers")
    for each in (SCRIPTS / "trainer.py", SCRIPTS / "task.py", SCRIPTS.parent / "witness.py"):
        shutil.copy(each, tmp_path)

    # The machines share the folder, and so would write the same file.
    trainer = tmp_path / "trainer.py"
    trainer.write_text(trainer.read_text().replace("witness.final(model, model.test_loss())", "print('trained')"))

    printed = finished(tmp_path, "--machines", "2", "--link", "2Mbit", "trainer.py", "2")

    assert "trained" in printed.splitlines()
    assert "Measured on 2 machines, with links of 2 Mbit/s" in printed


@pytest.mark.slow
def test_a_papers_method_is_rehearsed(tmp_path):
    printed = finished(tmp_path, "--machines", "2", "--method", "mcm", shutil.copy(EXAMPLE, tmp_path))

    assert json.loads((tmp_path / "run/summary.json").read_text())["method"] == "mcm"
    assert "Computed for uncompressed all-reduce" in printed
