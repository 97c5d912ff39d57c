"""Tests what stays at a site with `data="own"`: local tensors, `state=`, moments and seeds."""

import json
import random

import numpy as np
import pytest
import standin
import torch
from dealer import SiteDealer

from laconic import tensorfile
from laconic._data import generators
from laconic._exchange.finite import Finite
from laconic._exchange.local_tensors import LocalTensors
from laconic._recovery import site_identity

SCRIPT = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    site = toy.rank() ^ os.path.exists("swapped")
    model = nn.Sequential(nn.Linear(4, 4), nn.Linear(4, 3 + site, bias=not site))
    model.register_buffer("scale", torch.full([2], 1234.5 + site))
    optimizer, notes = torch.optim.Adam(model.parameters(), 0.1), dict(text=f"private {{site}}", steps=0)
    schedule = torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.99)
    with laconic.sync(model, optimizer, state=dict(notes=notes), data="own", site="ab"[site], local={local}) as run:
        toy.record(began=model[1].weight, **notes)
        for epoch in run.epochs(2):
            for rows in run.shard(DataLoader(range(32), 4, shuffle=True)):
                toy.loss(model, rows).backward()
                toy.step(optimizer)
                schedule.step()
                notes["steps"] += 1
                moment_steps = optimizer.state[model[1].weight]["step"]
                with open(f"steps-{{site}}", "a") as file:
                    print(
                        [
                            run.step,
                            rows.tolist(),
                            torch.rand(1, dtype=torch.float64).item(),
                            notes["steps"],
                            int(moment_steps),
                            model[1].weight.tolist(),
                        ],
                        file=file,
                    )
    toy.record(final=model.state_dict())
"""


def sites(new_run, local=("1.*", "scale")):
    return new_run(SCRIPT.format(local=local), delay=-1, fragments=2, dealer=SiteDealer())


def steps(run, site):
    return list(map(json.loads, (run.folder / f"steps-{site}").read_text().splitlines()))


def assert_own_state(run, rank, site):
    """The process has begun with a head that its site has trained, and with the moments and notes of that step."""
    began = run.records(rank, "began")[-1]
    assert began["text"] == f"private {site}" and (began["steps"], began["began"]) in [
        (each[3], each[5]) for each in steps(run, site)
    ]
    assert all(each[3] == each[4] for each in steps(run, site)) and run.codes == {0: 0, 1: 0}


def test_a_returning_site_has_its_own_state_and_no_message_has_it(new_run, monkeypatch):
    sent, send = [], standin.Worker.send
    monkeypatch.setattr(
        standin.Worker, "send", lambda self, fields, data=b"": sent.append(data) or send(self, fields, data)
    )
    run = sites(new_run).start().train(1).train(1, keep=True).train(1)
    run.await_kept(1).kill(1)
    run.start(1, returning=True).prepare_return(1).train().finish()
    assert_own_state(run, 1, 1)
    assert [
        each in b"".join(sent) for each in (b"last_epoch", b"private", b"exp_avg", np.float32(1234.5).tobytes())
    ] == [True, False, False, False]
    assert set(run.model) == {"0.weight", "0.bias"}
    for site, (final,) in zip("ab", run.values("final")):
        assert {
            name: each.tolist() for name, each in tensorfile.read(*run.folder.glob(f"site-models/{site}-*")).items()
        } == final


def test_sites_that_swap_ranks_keep_their_state_and_order_and_draw_new_noise(new_run):
    run = sites(new_run)
    run.site_seed = ""
    run.start().train(2, folder=str(run.folder)).stop()
    (run.folder / "swapped").touch()
    run.start().train(folder=str(run.folder)).finish()
    for site in range(2):
        assert_own_state(run, 1 - site, site)
        taken = steps(run, site)
        assert len(taken) > 16 and len({each[2] for each in taken}) == len(taken)
        assert sorted(row for rows in {tuple(each[1]) for each in taken if each[0] <= 16} for row in rows) == list(
            range(32)
        )


def test_a_groups_processes_share_one_order_and_freeze_alike(new_run):
    script = """
        torch.distributed.init_process_group("gloo")
        model = nn.parallel.DistributedDataParallel(toy.network())
        optimizer = torch.optim.Adam(model.parameters())
        with laconic.sync(model, optimizer, data="own", local=["1.*"]) as run:
            run.freeze_norms(at=4)
            for rows in run.shard(DataLoader(range(32), 2, shuffle=True)):
                toy.loss(model, rows).backward()
                toy.step(optimizer)
                toy.record(rows=rows, mean=model.module[0][2].running_mean)
    """
    run = new_run(script, processes=2, forks_followers=True)
    run.site_seed, run.dealer = "", SiteDealer()
    run.start().train().finish()
    for rank in range(2):
        follower = [
            each
            for each in map(json.loads, (run.folder / f"follower-{rank}").read_text().splitlines())
            if "rows" in each
        ]
        assert sorted(row for each in follower + run.records(rank, "rows") for row in each["rows"]) == list(range(32))
        assert follower[-1]["mean"] == run.model["0.2.running_mean"].tolist()
    assert len(list(run.folder.glob("site-models/*"))) == 2 and run.codes == {0: 0, 1: 0}


@pytest.mark.parametrize(
    ("local", "why"),
    [(["head.*"], '"head.*" in local= matches no'), (["1.*"], "differ in scale"), (["*"], "share nothing")],
)
def test_wrong_patterns_are_refused(new_run, local, why):
    assert why in sites(new_run, local).start().train().errors[1]["error"]


def test_the_old_form_keeps_a_workers_scaler_and_head(new_run):
    script = """
        body, head = nn.Linear(4, 4), nn.Linear(4, 3 + toy.rank())
        body.register_buffer("scale", torch.tensor(toy.rank()))
        optimizer = torch.optim.Adam([*body.parameters(), *head.parameters()])
        with laconic.sync(body, optimizer, state=dict(head=head)) as run:
            toy.record(began=head.bias, scale=body.scale)
            for rows in run.shard(DataLoader(range(32), 4)):
                toy.loss(nn.Sequential(body, head), rows).backward()
                toy.step(optimizer)
                toy.record(head=head.bias)
    """
    run = new_run(script, split="own").start().train(1)
    run.request("keep")
    run.train(1).kill(1)
    run.start(1, returning=True).train().finish()
    assert (
        run.values("began")[1][1] == run.values("head")[1][1]
        and run.values("scale") == [[0], [1, 1]]
        and run.codes == {0: 0, 1: 0}
    )
    assert sum('data="own"' in each for each in run.understood) == 1


def test_a_secret_is_stored_and_all_its_bits_count(tmp_path):
    identity = site_identity.find(str(tmp_path), None, 2, may_have_moved=False, on_damaged=pytest.fail)
    assert (
        site_identity.find(str(tmp_path), None, 0, may_have_moved=True, on_damaged=pytest.fail)
        == identity
        != site_identity.find(None, None, 2, False, pytest.fail)
    )
    drawn = []
    for seed in 5, 5, 5 + 2**200:
        with generators.preserving_generators():
            generators._seed_cpu(generators.Secret(seed))
            drawn.append([random.random(), np.random.rand(), torch.randn(10000).std().item()])
    assert all(first == again != other for first, again, other in zip(*drawn)) and drawn[0][2] == pytest.approx(
        1, abs=0.03
    )


def test_a_tied_tensor_is_local_under_all_names_and_is_healed():
    model = torch.nn.Sequential(torch.nn.Linear(2, 2), torch.nn.Linear(2, 2))
    model[1].weight = model[0].weight
    local, initial = LocalTensors(model, ["1.*"]), model[1].bias.tolist()
    for p in model.parameters():
        p.data.fill_(torch.nan)
    local.heal({"1.weight": torch.ones(2, 2)}, all_trained=False, are_finite=Finite())
    assert (
        [name for name, p in model.named_parameters() if id(p) not in local.ids()] == ["0.bias"]
        and model[1].bias.tolist() == initial
        and model[0].weight.sum() == 4
    )
