"""Cuts, empties, deletes and flips a bit in each kind of file that a script stores."""

import json
import random
import resource
import zipfile
import zlib
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import Mock

import numpy as np
import pytest
import torch
from dealer import SiteDealer

from laconic import _checksums, tensorfile
from laconic._recovery import live_state, site_identity
from laconic._recovery.checkpoint import StateFiles
from laconic._trainers.best_checkpoint import BestCheckpoint

# isort: split
from scripts import script

RELEASED = Path(__file__).parents[1] / "resources/released"


def flipped(whole, bit):
    return whole[: bit // 8] + bytes([whole[bit // 8] ^ 1 << bit % 8]) + whole[bit // 8 + 1 :]


def damages(path, seed=1, drawn=20, end=0):
    """Gives the file one damage after the other, and then its bytes again. Yields whether the file is there.

    end: so many last bytes get every cut and every flip.
    """
    whole, draw = path.read_bytes(), random.Random(seed)
    lengths = [0, *draw.choices(range(len(whole)), k=drawn), *range(len(whole) - end, len(whole))]
    bits = [*draw.choices(range(8 * len(whole)), k=drawn), *range(8 * (len(whole) - end), 8 * len(whole))]
    for damaged in [bytes(len(whole)), *(whole[:each] for each in lengths), *(flipped(whole, each) for each in bits)]:
        path.write_bytes(damaged)
        yield True
    path.unlink()
    yield False
    path.write_bytes(whole)


@contextmanager
def full_disk():
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (50, limits[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)


def state(round):
    return {"round": round, "states": {"mean": torch.full([100], float(round))}}


def states(folder, named, warn=pytest.fail):
    """Those beside the checkpoints of the rounds 2 and 6, and a periodic one of round 4."""
    files = StateFiles(str(folder / "worker-0.state"), warn, named.append)
    files.save_beside_checkpoint(state(2))
    files.save_periodically(lambda: state(4))
    files.save_beside_checkpoint(state(6))
    return files


def test_a_damaged_state_is_named_and_the_next_older_one_is_taken(tmp_path):
    named = []
    files = states(tmp_path, named)
    for name, older in ("worker-0.state-6", 4), ("worker-0.state", 2), ("worker-0.state-2", None):
        for is_there in damages(tmp_path / name, end=50 if older == 4 else 0):
            named.clear()
            found = files.newest(6, [])
            assert (found and found["states"]["mean"].tolist()) == (older and [older] * 100)
            assert named == [str(tmp_path / name)] * is_there
        (tmp_path / name).unlink()


def test_another_ranks_state_serves_in_place_of_a_damaged_one(tmp_path):
    named = []
    states(tmp_path, named)
    (tmp_path / "worker-1.state-6").write_bytes(b"")
    (tmp_path / "worker-1.state-6.part").write_bytes(b"")  # of an unfinished copy
    files = StateFiles(str(tmp_path / "worker-1.state"), pytest.fail, named.append, any_rank=True)
    assert files.newest(6, [])["round"] == 6 and named == [str(tmp_path / "worker-1.state-6")]


def test_the_checksum_is_the_comment_of_a_valid_archive(tmp_path, monkeypatch):
    monkeypatch.setattr(_checksums, "BLOCK_BYTES", 100)
    states(tmp_path, [])
    path = tmp_path / "worker-0.state"
    with zipfile.ZipFile(path) as archive:
        assert archive.comment == b"laconic crc32 %08x" % zlib.crc32(path.read_bytes()[: -2 - len(archive.comment)])


def test_the_states_of_earlier_releases_pass_unless_they_are_cut(tmp_path):
    found = [each for each in RELEASED.rglob("worker-*.state*") if each.suffix != ".new"]
    assert found and not any(map(_checksums.is_damaged, found))
    for each in found:
        (tmp_path / "cut").write_bytes(each.read_bytes()[:-1])
        assert _checksums.is_damaged(tmp_path / "cut")


@pytest.mark.parametrize("step", ["writing", "checksum"])
def test_a_full_disk_costs_no_earlier_state(tmp_path, monkeypatch, step):
    warnings = []
    files = states(tmp_path, [], warnings.append)
    before = {each: each.read_bytes() for each in tmp_path.iterdir()}
    if step == "checksum":
        monkeypatch.setattr(live_state, "write_now", lambda *_: None)
        (tmp_path / "worker-0.state.new").write_bytes(bytes(100))
    with full_disk():
        files.save_beside_checkpoint(state(8))
        files.save_periodically(lambda: state(9))
        files.save_last(state(10))
    assert {each: each.read_bytes() for each in tmp_path.iterdir()} == before and len(warnings) == 1


def test_a_site_whose_identity_is_damaged_keeps_its_states_at_another_rank(tmp_path):
    site_identity.find(str(tmp_path), "Oslo", 0, False, pytest.fail)
    site_identity.find(str(tmp_path), "Lima", 1, False, pytest.fail)
    (tmp_path / "worker-0.state").touch()
    (tmp_path / "worker-1.state-4").touch()
    for is_there in damages(tmp_path / "site-1.json", end=30):
        named = []
        assert site_identity.find(str(tmp_path), "Lima", 2, True, named.append).number == 1
        assert named == [str(tmp_path / "site-1.json")] * is_there


def test_a_site_reads_the_identity_of_an_earlier_release(tmp_path):
    (tmp_path / "site-3.json").write_text(json.dumps({"name": "Lima", "command": [], "number": 3, "secret": 42}))
    assert site_identity.find(str(tmp_path), "Lima", 0, True, pytest.fail) == (3, 42)


def test_a_damaged_model_file_is_refused_by_name(tmp_path):
    path = tmp_path / "model.safetensors"
    tensorfile.write(str(path), {"x": np.arange(4.0), "none": np.zeros((0, 2))}, {}, {"format": "pt"})
    for is_there in damages(path, drawn=50, end=2):
        with pytest.raises(ValueError if is_there else FileNotFoundError, match=str(path)):
            tensorfile.read(path)
    whole = path.read_bytes()
    for at in range(whole.index(b"laconic_checksum"), whole.index(b"format")):  # It must not pass for an older file.
        path.write_bytes(flipped(whole, 8 * at))
        with pytest.raises(ValueError, match=str(path)):
            tensorfile.read(path)
    path.write_bytes(whole)
    assert tensorfile.read(path)["x"].tolist() == [0, 1, 2, 3]


def best_checkpoint():
    """Worker 1's, of step 4. Worker 0 has an intact one."""
    owner = Mock(was_restarted=False)
    owner.loop.gate, owner.loop.sharing.worker, owner.loop.tensors.local = None, 1, Mock(at_best={}, patterns=())
    owner.meeting_at_end = lambda _, own: [(0, 4, 4, False, False), own]
    owner.loop.peers.fetch = lambda *_: {"weight": torch.full([100], 4.0)}
    best = BestCheckpoint(owner, "best")
    best.keep(4, owner.loop.peers.fetch)
    return best, owner.loop


def test_a_damaged_best_checkpoint_is_named_and_a_peers_is_taken():
    best, loop = best_checkpoint()
    for _ in damages(Path(best.path), drawn=5):
        assert best.agree(4, None, lambda fetched: fetched) and best.read()["weight"].tolist() == [4] * 100
        loop.connection.tell.assert_called_once_with({"damaged": best.path})
        loop.connection.tell.reset_mock()


def test_a_full_disk_costs_no_earlier_best_checkpoint(capsys):
    best, loop = best_checkpoint()
    with full_disk():
        best.keep(8, lambda: {"weight": torch.zeros(100)})
    assert best.is_kept() and best.step == 4 and best.read()["weight"].tolist() == [4] * 100
    assert best.path in loop.warn.call_args[0][0] and "File too large" in capsys.readouterr().err


def cut_states(run, rank):
    paths = sorted(run.folder.glob(f"worker-{rank}.state*"))
    for each in paths:
        each.write_bytes(each.read_bytes()[: each.stat().st_size // 2])
    return [*map(str, paths)]


def test_a_worker_with_a_damaged_state_goes_on_with_a_peers(new_run):
    run = new_run(script("optimizer = torch.optim.Adam(model.parameters())", loader="range(0, 64, 4)"))
    run.start().train(2).stop()
    paths = cut_states(run, 0)
    run.start().train().finish()
    assert run.codes == {0: 0, 1: 0} and sorted(run.damaged) == paths and len(run.rounds) == 8
    assert run.warnings[-1] == f"Worker 0 has found damaged files in {run.folder}, and has taken an intact state."


SITES = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    model = nn.Sequential(nn.Linear(4, 4), nn.Linear(4, 3))
    optimizer = torch.optim.Adam(model.parameters(), 0.1)
    with laconic.sync(model, optimizer, data="own", site="ab"[toy.rank()], local=["1.*"]) as run:
        for epoch in run.epochs(3):
            for rows in run.shard(DataLoader(range(32), 4)):
                toy.loss(model, rows).backward()
                toy.step(optimizer)
"""


def test_a_site_says_that_a_damaged_state_has_cost_its_local_tensors(new_run):
    run = new_run(SITES, delay=-1, fragments=2, dealer=SiteDealer()).start().train(3).stop()
    paths = cut_states(run, 1)
    run.start().train().finish()
    assert run.codes == {0: 0, 1: 0} and sorted(run.damaged) == paths
    lost = "its moments, and any local tensors and own part of state=: these begin anew."
    assert f"Damaged files in {run.folder} have cost worker 1 {lost}" in run.warnings
