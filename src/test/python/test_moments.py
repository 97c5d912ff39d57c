"""Tests the moments that a returning worker copies: their bytes, their errors, and the loss afterwards.

`-s` prints the losses.
"""

import copy
import itertools
from functools import partial
from pydoc_data.topics import topics
from types import SimpleNamespace

import pytest
from nets import torch

# isort: split
import gpu

from laconic._recovery import moment_codes, moments
from laconic._script import object_states


def stepped(kind, count=100_000):
    p = torch.nn.Parameter(torch.zeros(count))
    p.grad = torch.randn(count, generator=torch.Generator().manual_seed(0))
    optimizer = kind([p], 0.1)
    optimizer.step()
    return optimizer


def copied(optimizer, old=None, tell=print):
    """The copy of an optimizer's state, and the bytes that it took."""
    replies = []

    def call(request):
        replies.append(moments.answer({"it": optimizer}, request))
        return replies[-1]

    return moments.copy(call, {}, old or {}, tell)["it"]["state"], sum(map(len, replies))


@pytest.mark.parametrize(
    "kind, key, most", [("AdamW", "exp_avg_sq", 1.04), ("RAdam", "exp_avg_sq", 1.04), ("RMSprop", "square_avg", 2.01)]
)
def test_the_bytes_of_a_parameter(kind, key, most):
    optimizer = stepped(getattr(torch.optim, kind))
    state, size = copied(optimizer)
    assert size <= most * 100_000
    torch.testing.assert_close(state[0][key], optimizer.state_dict()["state"][0][key], rtol=0.07, atol=0)


def test_only_zero_becomes_zero_and_a_tiny_moment_is_rounded_up():
    values = torch.tensor([*[0.0] * 256, *[3.0] * 256, 0, 1e-44, 1e-9, 1])
    found = moment_codes.decode("logarithm", moment_codes.encode("logarithm", values), len(values))
    assert found.tolist() == pytest.approx([*[0] * 256, *[3] * 256, 0, 2**-48, 1e-9, 1], rel=0.07, abs=0)


@pytest.mark.parametrize("bad", ["nan", "inf", "-1"])
def test_unhealthy_moments_are_not_given(bad):
    with pytest.raises(ValueError, match="negative or not finite"):
        moment_codes.encode("logarithm", torch.tensor([1, float(bad)]))


def test_a_copy_overwrites_the_old_moments_and_tells_the_time_left(monkeypatch):
    """Each of four pieces takes 20 s."""
    monkeypatch.setattr(moments, "PIECE_BYTES", 50_000)
    monkeypatch.setattr(moments, "time", SimpleNamespace(monotonic=partial(next, itertools.count(0, 20))))
    old, told = torch.zeros(100_000), []
    state, _ = copied(stepped(torch.optim.RMSprop), {"it": {"state": {0: {"square_avg": old}}}}, told.append)
    assert state[0]["square_avg"] is old and old.all()
    assert told == ["25% of 0 MB, about 60 s left", "75% of 0 MB, about 20 s left"]


def test_a_copy_goes_straight_to_the_gpu_and_the_optimizer_takes_it():
    peer, stale = stepped(torch.optim.AdamW), torch.zeros(100_000)
    with gpu.installed() as gpus:
        p = torch.nn.Parameter(torch.zeros(100_000, device="cuda"))
        own = {"it": torch.optim.AdamW([p])}
        found = moments.copy(
            partial(moments.answer, {"it": peer}), own, {"it": {"state": {0: {"exp_avg_sq": stale}}}}, print
        )
        object_states.load(own, {"it": {**peer.state_dict(), **found["it"]}})
        counts, state = gpus.take_counts(), found["it"]["state"][0]
        assert counts["uploaded"] == 400_000 and not stale.any()
        assert all(own["it"].state[p][key].data_ptr() == state[key].data_ptr() for key in ("exp_avg", "exp_avg_sq"))
        torch.testing.assert_close(
            state["exp_avg_sq"].cpu(), peer.state_dict()["state"][0]["exp_avg_sq"], rtol=0.07, atol=0
        )


def losses_after_a_return(seed):
    """A model predicts a letter of Python's manual from eight.

    For each kind of moments at step 300: the mean test loss of the next 50 steps.
    """
    torch.manual_seed(seed)
    rows = torch.tensor(list("".join(topics.values()).encode("ascii", "ignore"))).unfold(0, 9, 9)
    rows = rows[torch.randperm(len(rows))]
    nn, test, batches = torch.nn, rows[:2000], rows[2000:].split(64)

    def loss(model, rows):
        return nn.functional.cross_entropy(model(rows[:, :8]), rows[:, 8])

    def train(model, optimizer, batches):
        for batch in batches:
            optimizer.zero_grad()
            loss(model, batch).backward()
            optimizer.step()
        return loss(model, test).item()

    first = nn.Sequential(nn.Embedding(128, 16), nn.Flatten(), nn.Linear(128, 128), nn.GELU(), nn.Linear(128, 128))
    peer = torch.optim.AdamW(first.parameters(), 0.01)
    train(first, peer, batches[:150])
    old = copy.deepcopy(peer.state_dict()["state"])
    train(first, peer, batches[150:300])
    losses = {}
    for name, state in {
        "exact": peer.state_dict()["state"],
        "coded": copied(peer)[0],
        "of step 150": old,
        "none": {},
    }.items():
        model = copy.deepcopy(first)
        optimizer = torch.optim.AdamW(model.parameters())
        optimizer.load_state_dict({**peer.state_dict(), "state": state})
        losses[name] = sum(train(model, optimizer, batches[at : at + 5]) for at in range(300, 350, 5)) / 10
    return losses


@pytest.mark.parametrize("seed", range(3))
def test_coded_moments_train_as_well_as_exact_ones_and_better_than_none(seed):
    losses = losses_after_a_return(seed)
    print(losses)
    assert losses["coded"] < min(1.005 * losses["exact"], losses["none"])
    assert losses["of step 150"] < min(1.02 * losses["exact"], losses["none"])
