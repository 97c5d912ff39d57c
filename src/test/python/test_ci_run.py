"""Tests .ci/run with stages that only wait."""

import fcntl
import os
import select
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

RUN = Path(__file__).resolve().parents[3] / ".ci/run"

STAGES = """
install_tools() { :; }
lack_of_stage() { :; }
lack_of_some_tests() { :; }
stage_verify() { bash -c "echo $name >&$WITNESS; exec sleep 100"; }
stage_python() { stage_verify; }
stage_lint() { stage_verify; }
stage_chart() { stage_verify; }
"""


@pytest.mark.skipif(not shutil.which("flock"), reason="needs Linux")
@pytest.mark.parametrize("stages", [["verify", "python"], ["chart", "lint"]])
def test_ctrl_c_ends_the_stages_in_the_background(tmp_path, stages):
    (tmp_path / ".ci").mkdir()
    (tmp_path / ".ci/stages").write_text(STAGES)
    reader, low = os.pipe()
    writer = fcntl.fcntl(low, fcntl.F_DUPFD, 20)  # The script uses the low numbers.
    os.close(low)
    command = ["env", "--default-signal=INT", f"WITNESS={writer}", shutil.copy(RUN, tmp_path / ".ci"), *stages]
    with subprocess.Popen(command, pass_fds=[writer], start_new_session=True) as run, open(reader, "rb", 0) as witness:
        os.close(writer)
        assert {witness.readline().decode().strip() for _ in stages} == set(stages)
        os.killpg(run.pid, signal.SIGINT)
        assert select.select([witness], [], [], 60)[0], "a process of a stage still has the pipe"
        assert witness.read() == b"" and run.wait() == 130
