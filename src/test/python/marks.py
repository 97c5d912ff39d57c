"""Marks a site's private values in its script, and searches for them in all bytes that the scripts have sent."""

import base64
import json
import re

import numpy as np
import toy
from torch import nn


def text(what):
    return f"PRIVATE_{what}_{toy.rank()}"


def note(what, tensor):
    """Marks the tensor's present values, and returns the tensor. Round values, such as zeros, cannot be a mark."""
    first = tensor.detach().flatten()[:2].float().tolist()
    if len(first) == 2 and all(len(repr(each)) > 12 for each in first):
        with open(f"marks-{toy.rank()}", "a") as file:
            print(json.dumps([what, first]), file=file)
    return tensor


def row(what):
    """A marked tensor that differs for each name and site."""
    values = np.random.default_rng([*text(what).encode()]).normal(size=6)
    return note(what, toy.INPUTS.new_tensor(values))


class Net(nn.Module):
    """Its head and its scale are meant for `local=`. It also has private values that no pattern names."""

    def __init__(self):
        super().__init__()
        self.body, self.head = toy.network()
        self.tied = self.head
        self.head.weight.data += row("initial head")
        self.register_buffer("scale", row("scale"))
        self.register_buffer("last_row", toy.INPUTS.new_zeros(4), persistent=False)

    def forward(self, inputs):
        self.last_row.copy_(note("rows", inputs[0]))
        note("head", self.head.weight)
        return note("predictions", self.head(self.body(inputs)))

    def get_extra_state(self):
        return row("extra state")

    def set_extra_state(self, state):
        assert state.equal(self.get_extra_state())


class Factor:
    """For a `LambdaLR`, which saves this object's attributes."""

    def __init__(self):
        self.rows, self.labels, self.file = row("schedule"), row("schedule's list").tolist(), text("schedule")

    def __call__(self, step):
        return 0.99**step


def group(model):
    """The argument of an optimizer."""
    return [{"params": list(model.parameters()), "name": text("group"), "weights": row("group").tolist()}]


def note_moments(optimizer):
    for state in optimizer.state.values():
        note("moments", state["exp_avg"])


def found(run):
    """The names of the marks that are in the bytes of a run."""
    sent = b"".join(run.sent.values())
    texts = re.findall(rb'"([A-Za-z0-9+/]{20,}={0,2})"', sent)
    sent += b"".join(base64.b64decode(each) for each in texts if len(each) % 4 == 0)
    lines = {line for file in run.folder.glob("marks-*") for line in file.read_text().splitlines()}
    names = {what for what, values in map(json.loads, lines) if any(each in sent for each in _encodings(values))}
    return names | {each.decode() for each in re.findall(rb"PRIVATE_([a-z ]+)", sent)}


def _encodings(values):
    """As a text, as float32 and float64, and in the pieces of `packing`."""
    arrays = [np.array(values, "<f4"), np.array(values, "<f8")]
    yield repr(values[0]).encode()
    for data in map(np.ndarray.tobytes, arrays):
        yield data
        for aligned in data, data[1:-1]:
            yield np.frombuffer(aligned, "<u2").astype("<f4").tobytes()


def restarted(run, rank=1, loses_save=False):
    """Kills a site after its third validation, lets the site return, and finishes the run."""
    run.sent = {}
    run.start()
    while sum("validated" in each for round in run.rounds for each in round.get(rank, ())) < 3:
        rounds = len(run.rounds)
        assert len(run.train(1).rounds) > rounds
    run.train(1, keep=True).train(1).await_kept(len(run.rounds) - 2).kill(rank)
    for file in run.folder.glob(f"worker-{rank}.state*") if loses_save else ():
        file.unlink()
    run.train(2).start(rank, returning=True).prepare_return(rank)
    run.workers[1 - rank].ask_side(b"[]")  # as a worker does that wants moments
    run.train().finish()
    assert run.codes == {0: 0, 1: 0}
    return run


LOOP = """
    import copy, marks
    model, loader = marks.Net(), DataLoader(range(16), 4)
    optimizer = torch.optim.Adam(marks.group(model), 0.1)
    schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, marks.Factor())
    ema, notes = torch.optim.swa_utils.AveragedModel(model), dict(text=marks.text("notes"), loss=9.0)
    {before}
    def validate():
        outputs = model(toy.INPUTS[32 + toy.rank() :])
        return dict(loss=({gathered}).square().mean().item())
    options = dict(data="own", local=["head.*", "scale"], evaluate=validate)
    with laconic.sync(model, optimizer, state=dict(ema=ema, notes=notes), **options) as run:
        for epoch in run.epochs(6):
            for rows in run.shard(loader):
                (loss := toy.loss(model, rows)).backward()
                toy.step(optimizer)
                schedule.step()
                laconic.log(loss=loss)
                marks.note_moments(optimizer)
                ema.update_parameters(model)
                marks.note("average", ema.module.head.weight)
            run.average()
            if (loss := run.mean(validate()["loss"])) < notes["loss"]:
                notes.update(loss=loss, best=copy.deepcopy(model.state_dict()))
            toy.record(validated=epoch)
    toy.record(own=[notes["text"], optimizer.param_groups[0]["name"], schedule.lr_lambdas[0].file])
"""
"""A script with `laconic.sync`."""


def assert_own(run):
    """Each site has ended with the marked texts of its own."""
    for rank, (texts,) in enumerate(run.values("own")):
        assert all(each.endswith(f"_{rank}") for each in texts), texts
