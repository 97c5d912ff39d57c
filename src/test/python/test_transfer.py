"""Tests of the serialization of state for another worker."""

import errno
import json
import os
import tempfile
from collections import Counter
from types import SimpleNamespace

import numpy as np
import pytest
from nets import torch

# isort: split
import gpu

from laconic._channel.gate import Gate
from laconic._exchange import room
from laconic._exchange.transfer import Encoding, decode, encode
from laconic._rounds import peers


def test_plain_values_keep_their_types():
    value = {0: [1, 2.5, None, True], "a\n": (float("inf"), {3}), (1, 2): {"milestones": Counter({3: 2})}}
    assert repr(decode(encode(value))) == repr(value)


@pytest.mark.parametrize("dtype", ["float32", "float64", "bfloat16", "int64", "bool", "complex64"])
def test_tensors_keep_their_bits(dtype):
    whole = (torch.arange(6) / 3).to(getattr(torch, dtype))
    sent = [whole.view(2, 3).T, whole[1], whole[:0], whole[::2], whole[::7]]
    for before, after in zip(sent, decode(encode(sent))):
        assert after.dtype == before.dtype and after.shape == before.shape and after.tolist() == before.tolist()


def test_numpys_values_arrive():
    back = decode(encode({"array": np.arange(4.0)[::-1], "number": np.float32(0.5)}))
    assert isinstance(back["array"], np.ndarray) and back["array"].tolist() == [3, 2, 1, 0] and back["number"] == 0.5


def test_an_entry_that_would_need_code_is_left_out():
    back = decode(encode({"function": [torch.zeros(2), len], "texts": np.array(["a"]), "after": torch.ones(2)}))
    assert list(back) == ["after"] and back["after"].tolist() == [1, 1]
    with pytest.raises(TypeError, match="a builtin_function_or_method cannot be sent"):
        encode([len])


def linked(state, on_request=lambda request: None):
    """A worker that offers the state, another that can call it, and their warnings."""

    def call(_, data):
        on_request(request := json.loads(data))
        return giver.answer(request) or b""

    channel, warnings = SimpleNamespace(gate=Gate()), []
    connection = SimpleNamespace(channel=channel, sharing=SimpleNamespace(worker=1), call=call, warn=warnings.append)
    giver = peers.Peers(connection)
    giver.offer_under("it", lambda: state)
    return giver, peers.Peers(connection), warnings


@pytest.mark.parametrize("chunk", [1, 7, 400, 1000])
def test_a_state_in_chunks_is_of_one_step_and_needs_no_file(monkeypatch, chunk):
    monkeypatch.setattr(peers, "CHUNK_BYTES", chunk)
    monkeypatch.setattr(tempfile, "_get_candidate_names", None)
    state = [torch.arange(300.0).view(10, 30).T, torch.zeros(0), torch.ones(3, dtype=torch.bfloat16), torch.zeros(0)]
    giver, taker, _ = linked(state, lambda request: "chunk" in request and state[0].add_(1))
    found = taker.fetch(0, "it")
    assert torch.equal(found[0].T.flatten(), torch.arange(300.0)) and [each.tolist() for each in found[1:]] == [
        [],
        [1] * 3,
        [],
    ]
    assert not giver._offered


def test_moments_and_copies_of_the_weights_wait_in_a_file_if_the_host_is_full(monkeypatch):
    monkeypatch.setattr(peers, "CHUNK_BYTES", 1000)
    for name, value in {"SMALL_BYTES": 0, "FILE_BYTES_MIN": 0, "spare_on_host": lambda: [1000]}.items():
        monkeypatch.setattr(room, name, value)
    sizes = []
    monkeypatch.setattr(os, "posix_fallocate", lambda _, __, size: sizes.append(size), raising=False)
    with gpu.installed():
        first, second, third = (torch.arange(count, device="cuda") for count in (50.0, 200.0, 10.0))
        state = {"adam": {"state": {0: first}, "param_groups": []}, "copies": {"masters": {0: second}, "weights": {}}}
        found = linked({**state, "ema": third})[1].fetch(0, "it", devices=[torch.device("cuda", 0)])
        tensors = found["adam"]["state"][0], found["copies"]["masters"][0], found["ema"]
        assert [each.is_cpu for each in tensors] == [True, True, False]
        assert [each.tolist() for each in tensors] == [list(range(count)) for count in (50, 200, 10)]
    assert sizes == [800, 800]


@pytest.mark.parametrize("lost_at", [0, 2, 4])
def test_an_offer_ends_if_nobody_fetches_it_and_the_rest_is_then_missing(monkeypatch, lost_at):
    def on_request(request):
        now[0] += 3601 if request.get("chunk") == lost_at else 3599
        giver.drop_old_offers()
        asked.append(request.get("chunk"))

    now, asked = [0], []
    monkeypatch.setattr(peers, "CHUNK_BYTES", 100)
    monkeypatch.setattr(peers, "time", SimpleNamespace(monotonic=lambda: now[0]))
    giver, taker, _ = linked([torch.zeros(100)], on_request)
    assert taker.fetch(0, "it") is None and asked == [None, *range(lost_at + 1)]


def test_a_worker_without_room_for_a_copy_trains_on(monkeypatch):
    def fail(*_):
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(peers, "CHUNK_BYTES", 100)
    monkeypatch.setattr(room, "SMALL_BYTES", 0)
    monkeypatch.setattr(room, "spare_on_host", lambda: [0])
    monkeypatch.setattr(os, "posix_fallocate", fail, raising=False)
    _, taker, warnings = linked([torch.zeros(100_000)])
    assert taker.fetch(0, "it") is None and "its state: neither the main memory nor" in warnings[0]


def test_the_size_of_seven_billion_moments_is_known_without_a_read():
    assert 0 < Encoding([torch.empty(7_000_000_000, device="meta")] * 2).size - 56_000_000_000 < 200
