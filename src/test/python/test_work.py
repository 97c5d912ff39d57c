"""The lines with which a script tells the JVM of long work."""

import threading
from types import SimpleNamespace

import pytest
import torch

from laconic import _checksums, _work
from laconic._channel import sigterm
from laconic._recovery import state_bytes
from laconic._work import Name

END = {"work": ""}


@pytest.fixture
def clock(monkeypatch):
    clock = SimpleNamespace(now=0.0)
    monkeypatch.setattr(_work, "time", SimpleNamespace(monotonic=lambda: clock.now))
    return clock


@pytest.fixture
def lines(monkeypatch, clock):
    lines = []
    monkeypatch.setattr(_work, "_teller", None)
    _work.connect(lines.append)
    return lines


def test_small_quick_work_says_nothing(lines):
    with _work.doing(Name.WRITE_STATE, 1000) as work:
        work.add(1000)
    assert lines == []


def test_large_work_is_told_at_once_and_then_each_second_if_it_moves(lines, clock):
    with _work.doing(Name.WRITE_STATE, 56 * 10**9) as work:
        for count in [10**9] * 4 + [0] * 4:
            clock.now += 0.5
            work.add(count)
    assert [each.get("done") for each in lines] == [0, 2 * 10**9, 4 * 10**9, None]
    assert lines[0] == {"work": "saving the script's state", "done": 0, "total": 56 * 10**9}
    assert lines[-1] == END


def test_a_state_is_told_with_its_size_when_it_is_saved_and_checked(lines, monkeypatch, tmp_path):
    monkeypatch.setattr(_work, "LARGE_BYTES", 1000)
    monkeypatch.setattr(_work, "EVERY_SECONDS", 0)
    path = tmp_path / "state"
    state_bytes.write({"states": {"adam": {"state": {0: {"exp_avg": torch.ones(1000)}}}}}, str(path))
    assert lines[-2:] == [{"work": Name.WRITE_STATE, "done": path.stat().st_size, "total": 4000}, END]
    _checksums.Checksum().add_to(str(path))
    assert not _checksums.is_damaged(str(path))
    assert lines[-2]["work"] == Name.CHECK_STATE
    assert 4000 < lines[-2]["done"] == lines[-2]["total"]


def test_the_outer_work_returns_after_an_error_in_the_inner(lines, clock):
    with _work.doing(Name.BARRIER, 8, counts_bytes=False) as barrier:
        clock.now += 1
        barrier.add(2)
        with pytest.raises(OSError), _work.doing(Name.READ_STATE, 10**9):
            raise OSError
    outer = {"work": Name.BARRIER, "done": 2, "total": 8, "parts": 1}
    assert lines == [outer, {"work": Name.READ_STATE, "done": 0, "total": 10**9}, outer, END]


def test_a_save_beside_the_training_is_told_only_while_it_is_awaited(lines, clock, monkeypatch):
    has_moved, is_told = threading.Event(), threading.Event()

    def save():
        with _work.doing(Name.WRITE_STATE, 10**9) as work:
            clock.now += 9
            work.add(5)
            has_moved.set()
            is_told.wait(30)

    monkeypatch.setattr(_work, "EVERY_SECONDS", 0.001)
    _work.connect(lambda line: (lines.append(line), is_told.set()))
    thread = threading.Thread(target=save)
    thread.start()
    assert has_moved.wait(30)
    assert lines == []
    _work.join(thread)
    assert lines == [{"work": Name.WRITE_STATE, "done": 5, "total": 10**9}, END]


def test_a_signalled_script_lives_until_a_large_checkpoint_is_written(monkeypatch):
    """At 200 MB/s the JVM needs 140 s for 7 billion parameters, before the script needs 280 s for Adam's moments."""
    waits = []
    monkeypatch.setattr(sigterm, "time", SimpleNamespace(sleep=waits.append))
    monkeypatch.setattr(sigterm, "os", SimpleNamespace(_exit=waits.append))
    monkeypatch.setattr(sigterm, "parameters", 7 * 10**9)
    monkeypatch.setattr(sigterm, "is_needed", True)
    sigterm._end()
    until_asked, for_state, exit_code = waits
    assert 140 < until_asked < 3600 and 280 < for_state < 3600 and exit_code == 143
