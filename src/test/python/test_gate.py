"""Tests the gate for all that leaves a site, and has the test of marks for a plain loop."""

import ast
import base64
import copy
import json
import re
import socket
from pathlib import Path
from types import SimpleNamespace

import marks
import pytest
import torch
from torch import nn
from torch.optim import lr_scheduler as schedules

from laconic._channel.channel import Channel
from laconic._exchange import packing, transfer
from laconic._exchange.buffers import Buffers
from laconic._exchange.local_tensors import LocalTensors
from laconic._gate.kinds import kinds
from laconic._gate.shared import Shared
from laconic._gate.site_gate import SiteGate
from laconic._rounds import peers
from laconic._script.saved_objects import SavedObjects
from laconic.errors import UsageError

PACKAGE = Path(__file__).parents[2] / "main/python/laconic"

ROWS = torch.arange(6.0)


def network():
    return nn.ModuleDict({"body": nn.Linear(4, 4), "norm": nn.BatchNorm1d(4), "head": nn.Linear(4, 3)})


def gate_of(model, **state):
    """The gate, and the model's buffers. The body and the head are trained, and the head is local."""
    shared = Shared(model, SavedObjects(state), has_trainer=True)
    buffers = Buffers(model, model.body.parameters(), {}, {}, LocalTensors(model, ["head.*"]))
    held = {id(p) for each in (model.body, model.head) for p in each.parameters()}
    shared.begin(buffers, SimpleNamespace(names=list), held)
    return SiteGate(shared), buffers


def published(key, value):
    return {"progress": True, "publish": key}, json.dumps(value).encode(), None


def met(place, value):
    return published("meeting 3 1", {"value": base64.b64encode(transfer.encode([[place, value]])).decode()})


def asked(**question):
    return {"do": "state", "bytes": json.dumps({**question, "asker": 1})}


def answered(topic, state, more=b""):
    return {}, transfer.encode(state) + more, asked(**{topic: True})


def packed(name):
    return {"publish": "buffers"}, packing.copy(name, ROWS, 0), None


PAIRS = {
    "a field": (({"loss": 0.5},), ({"loss": [0.5, 0.7]},)),
    "a text": (({"warning": "It rains."},), ({"row": "It rains."},)),
    "work": (({"work": "writing the model file", "done": 1, "total": 2},), ({"work": "a row"},)),
    "the end of work": (({"work": ""},), ({"work": [1]},)),
    "an error": (({"error": "no batch", "code": 2},), ({"error": "ValueError: a row", "code": 1},)),
    "bytes": (({"ask": "stop"},), ({"ask": "stop"}, b"row")),
    "a key": (published("site", [1]), published("label", [1])),
    "a value": (published("sites", {"rows": 3}), published("sites", {"rows": [1, 2, 3]})),
    "sample rows": (published("loaders", [{"rows": {}}]), published("loaders", [{"rows": {"3": ["ab"]}}])),
    "a place": (met("epoch", ROWS.sum()), met("gather", ROWS.sum())),
    "a metric": (met("validation", ROWS.sum()), met("validation", ROWS)),
    "a buffer": (packed("norm.running_mean"), packed("head.weight")),
    "a topic": (answered("end", {"end": 3}), answered("older", {"end": 3})),
    "further bytes": (answered("end", {"end": 3}), answered("end", {"end": 3}, b"row")),
    "a checkpoint": tuple(answered("best 0", {"state_dict": {name: ROWS}}) for name in ("body.bias", "head.bias")),
    "a callback": tuple(
        answered("moments", {"states": {"trainer": {key: {"Stop": {"wait": 1}}}}}) for key in ("decisions", "callbacks")
    ),
    "moments": tuple(
        answered("moments", {"states": {"Adam": {"state": state, "param_groups": []}}}) for state in ({}, {0: ROWS})
    ),
}


@pytest.mark.parametrize("name", PAIRS)
def test_a_channel_writes_the_listed_message_and_nothing_of_a_like_one(name):
    listed, unlisted = PAIRS[name]
    script, jvm = socket.socketpair()
    channel = Channel(script, is_child=False)
    channel.gate, _ = gate_of(network())
    with pytest.raises(UsageError, match="must not leave this site"):
        channel.send(*unlisted)
    channel.send(*listed)
    channel.close()
    with jvm, jvm.makefile("rb") as lines:
        fields = json.loads(lines.readline())
        assert len(lines.read()) == fields.pop("bytes", 0) and fields == listed[0]


def test_the_side_channel_carries_nothing():
    with pytest.raises(UsageError, match="unknown bytes"):
        gate_of(network())[0].write_block(None, b"moments")


def test_a_state_in_chunks_passes_only_with_its_first_chunk(monkeypatch):
    monkeypatch.setattr(peers, "CHUNK_BYTES", 256)
    gate, _ = gate_of(network())
    site = peers.Peers(SimpleNamespace(channel=SimpleNamespace(gate=gate)))
    site.offer_under("best", lambda: {"body.weight": torch.ones(64), "head.weight": ROWS})
    for question in {"best": True}, {"chunk": 0}, {"chunk": 1}:
        gate.check({}, site.answer({**question, "asker": 1}), asked(**question))
    for index, data in (2, b"row"), (0, transfer.encode({"head.weight": ROWS})), (1, b"row"):
        with pytest.raises(UsageError):
            gate.check({}, data, asked(chunk=index))


def test_only_the_gate_writes_to_a_socket():
    """`group` connects the processes of one worker, and the other modules read only the machine's name."""
    uses = {}
    for path in PACKAGE.rglob("*.py"):
        for node in ast.walk(ast.parse(path.read_text())):
            if isinstance(node, ast.Attribute):
                uses.setdefault(ast.unparse(node), set()).add(path.stem)

    def modules(pattern):
        return {module for name, found in uses.items() if re.fullmatch(pattern, name) for module in found}

    channels = {"channel", "deal_channel", "side_channel"}
    assert modules(r".*\.(sendall|sendmsg|sendto|sendfile)|os\.writev?") == {"gate"}
    assert modules(r"socket\.(?!gethostname).*") == {"gate", "group", *channels}
    assert not modules(r"(?!self\.send).*\.(send|write|writelines)") & channels
    assert not modules(r".*(channel|deals)\._.*")
    assert modules(r".*\.write_(line|block)") == channels


def test_the_reference_has_the_list():
    page = (PACKAGE.parents[3] / "docs/reference/own-data.md").read_text()
    table = page.split("| what | when |\n|---|---|\n")[1].split("\n\n")[0]
    listed = kinds(gate_of(network())[0].shared)
    assert table.splitlines() == [f"| {each.what} | {each.when} |" for each in listed]
    subjects = [subject for each in listed for subject in each.shapes]
    assert len(set(subjects)) == len(subjects)


@pytest.mark.parametrize(
    "make",
    [
        lambda each: schedules.OneCycleLR(each, 0.1, 10),
        lambda each: schedules.CyclicLR(each, 0.01, 0.1),
        lambda each: schedules.ReduceLROnPlateau(each),
        lambda each: schedules.ChainedScheduler([schedules.LambdaLR(each, lambda _: 1), schedules.StepLR(each, 2)]),
        lambda each: schedules.SequentialLR(each, [schedules.LinearLR(each), schedules.MultiStepLR(each, [3, 5])], [2]),
    ],
)
def test_a_schedule_of_torch_travels_whole(make):
    model = network()
    optimizer = torch.optim.SGD([{"params": each.parameters()} for each in model.values()], 0.1, momentum=0.9)
    state = {"states": {"schedule": make(optimizer).state_dict(), "optimizer": optimizer.state_dict()}}
    part = gate_of(model, optimizer=optimizer)[0].part("answer moments", state)
    assert transfer.encode(part) == transfer.encode(state)


def test_a_view_of_a_local_tensor_is_refused():
    model = network()
    model.register_buffer("view", model.head.weight.detach()[1])
    with pytest.raises(UsageError, match=r"view shares its memory with the local tensor head\.weight"):
        gate_of(model)


def test_a_copy_of_a_local_tensor_is_refused_when_it_would_travel():
    model = network()
    model["ema"] = copy.deepcopy(model).requires_grad_(False)
    gate, buffers = gate_of(model)
    gate.check(*packed("ema.body.weight"))
    with pytest.raises(UsageError, match="must not leave"):
        gate.admit("vector", [model.head.weight])
    with pytest.raises(UsageError, match="is a copy of the local tensor"):
        gate.admit("vector", [model.ema.head.weight])
    model.ema.head.weight.mul_(0.9)
    buffers.look_now()
    with pytest.raises(UsageError, match=r"ema\.head\.weight is a copy of the local tensor head\.weight"):
        gate.check(*packed("ema.head.weight"))


def test_an_average_takes_its_saved_head_or_else_the_models():
    model = network()
    average = torch.optim.swa_utils.AveragedModel(model)
    local = LocalTensors(model, ["head.bias", "*_mean"], {"ema": average})
    assert [*local.saved()][2:] == ["ema/module.norm.running_mean", "ema/module.head.bias"]
    local.restore({"head.bias": ROWS[:3], "ema/module.head.bias": ROWS[3:]})
    assert average.module.head.bias.tolist() == [3, 4, 5]
    local.restore({"head.bias": ROWS[:3]})  # as release 6ea7c4b2 has saved it
    assert average.module.head.bias.tolist() == [0, 1, 2]


def test_no_mark_of_a_plain_loop_leaves_its_site(new_run):
    run = marks.restarted(new_run(marks.LOOP.format(before="", gathered="outputs")))
    assert marks.found(run) == set()
    marks.assert_own(run)


SHORT = """
    import base64, marks
    from laconic._exchange import packing, transfer
    model = toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    {before}
    with laconic.sync(model, optimizer, data="own") as run:
        loop = laconic._loop.loop.current
        toy.train(model, optimizer, run.shard(DataLoader(range(8), 4)))
        {inside}
"""

WITHOUT_GATE = """
    from laconic._gate.site_gate import SiteGate
    from laconic._recovery.peer_states import PeerStates
    SiteGate.check = lambda *_: None
    PeerStates.moments_for_peer = lambda *_: transfer.encode(marks.row("side channel"))
    marks.note("first model", model[0][0].weight)
    model.register_buffer("fixed", marks.note("model file", toy.INPUTS[0]))
"""

LEAKS = """
        loop.warn(marks.text("text"))
        loop.peers.publish("list", marks.row("list").tolist())
        loop.peers.publish("encoded", base64.b64encode(transfer.encode(marks.row("encoded").double())).decode())
        loop.connection.tell(dict(other=1), packing.copy("row", marks.row("pieces"), 0))
        loop.pace.lanes._channel.ask("ledger", 1, settled=0, ended=0, row=marks.text("deals"))
        marks.note("shared memory", model[0][0].weight)
"""


def test_the_search_finds_a_leak_on_each_way(new_run):
    run = new_run(SHORT.format(before=WITHOUT_GATE, inside=LEAKS), delay=1, local_steps=4)
    run.sent = {}
    run.start().train(1).workers[0].ask_side(b"[]")
    run.train().finish()
    ways = {"side channel", "deals", "first model", "shared memory", "model file"}
    assert marks.found(run) == {"text", "list", "encoded", "pieces", *ways}


@pytest.mark.parametrize(
    ("line", "error"),
    [
        ("float(marks.text('cell'))", "ValueError, whose text is in the script's output"),
        ("loop.meetings.gather(marks.row('labels').tolist())", 'a message with "value meeting'),
        ("loop.pace.lanes._channel.ask('draw', 1, row=marks.text('row'))", 'a message with "field row"'),
    ],
)
def test_a_failing_script_sends_no_mark(new_run, line, error):
    run = new_run(SHORT.format(before="", inside=line))
    run.sent = {}
    run.start().train().finish()
    assert run.errors[1]["error"].startswith(error) and marks.found(run) == set()


def test_a_site_may_be_alone(finished):
    assert finished(marks.LOOP.format(before="", gathered="outputs"), workers=1).codes == {0: 0}
