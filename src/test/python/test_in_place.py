"""Tests that a script's tensors keep their addresses whenever Laconic loads or resets a state. A CUDA graph needs that.

`test_device` has the same for a graph on a GPU.
"""

import copy

import pytest
from nets import torch

# isort: split
import toy
from scripts import script

from laconic._recovery.pass_ends import PassEnds
from laconic._script import object_states

OPTIMIZERS = {
    **{name: {} for name in ("AdamW", "NAdam", "RAdam", "Adamax", "Adadelta", "Adafactor", "ASGD", "Rprop", "Muon")},
    "Adam": {"amsgrad": True},
    "Adagrad": {"initial_accumulator_value": 0.5},
    "RMSprop": {"centered": True, "momentum": 0.9},
    "SGD": {"momentum": 0.9},
}


def stepped(optimizer, steps):
    """Returns the weights after so many steps from zero."""
    (weights,) = optimizer.param_groups[0]["params"]
    weights.detach().zero_()
    for step in range(steps):
        weights.grad = (torch.arange(6.0) + step).sin().view(2, 3).to(weights.dtype)
        optimizer.step()
    return weights.tolist()


def made(name, rate=0.5, dtype=torch.float32):
    weights = torch.zeros(2, 3, dtype=dtype, requires_grad=True)
    return getattr(torch.optim, name)([weights], torch.tensor(rate), **OPTIMIZERS[name])


def addresses(optimizer):
    return [each.data_ptr() for each in toy.tensors_of(optimizer)]


@pytest.mark.parametrize("name", OPTIMIZERS)
def test_an_optimizer_loads_into_its_tensors(name):
    saving, loading = made(name), made(name, rate=0.25)
    stepped(saving, 3), stepped(loading, 1)
    held, saved = toy.tensors_of(loading), copy.deepcopy(saving.state_dict())
    assert not object_states.load({name: loading}, {name: saved})
    assert addresses(loading) == [each.data_ptr() for each in held]
    assert stepped(loading, 2) == stepped(saving, 2)


@pytest.mark.parametrize("name", OPTIMIZERS)
def test_an_optimizer_without_saved_moments_begins_anew_in_its_tensors(name):
    new, loading = made(name), made(name)
    stepped(loading, 3)
    held = toy.tensors_of(loading)
    assert not object_states.load({name: loading}, {name: copy.deepcopy(new.state_dict())})
    assert addresses(loading) == [each.data_ptr() for each in held]
    assert stepped(loading, 2) == stepped(new, 2)


def test_master_weights_keep_their_address_and_their_bits():
    saving, loading = (
        toy.MasterWeights([torch.zeros(2, 3, dtype=torch.bfloat16, requires_grad=True)], 0.001, 0.9) for _ in range(2)
    )
    stepped(saving, 3), stepped(loading, 1)
    held = toy.tensors_of(loading)
    object_states.load({"own": loading}, {"own": copy.deepcopy(saving.state_dict())})
    assert addresses(loading) == [each.data_ptr() for each in held]
    assert [each.tolist() for each in held] == [each.tolist() for each in toy.tensors_of(saving)]


def test_a_rate_and_betas_stay_tensors_and_groups_that_shared_one_may_differ():
    def adam(rate, betas):
        return torch.optim.Adam([{"params": [torch.zeros(1)]} for _ in range(3)], rate, betas)

    rate, betas = torch.tensor(1.0), (torch.tensor(0.5), torch.tensor(0.5))
    saving, loading = adam(0.5, (0.25, 0.75)), adam(rate, betas)
    saving.param_groups[2]["lr"] = 0.125
    betas = loading.param_groups[0]["betas"]
    object_states.load({"Adam": loading}, {"Adam": saving.state_dict()})
    assert [(each["lr"] is rate, each["lr"].item()) for each in loading.param_groups] == [
        (True, 0.5),
        (True, 0.5),
        (False, 0.125),
    ]
    assert [each.item() for each in betas] == [0.25, 0.75] and loading.param_groups[0]["betas"][1] is betas[1]


class Shadows:
    """As the EMAs of some libraries, it replaces its tensors at a load."""

    def __init__(self, value):
        self.shadows = [torch.full([2], value)]

    def state_dict(self):
        return {"shadows": self.shadows}

    def load_state_dict(self, state):
        self.shadows = copy.deepcopy(state["shadows"])


def test_the_objects_of_state_load_into_their_tensors():
    def objects(value):
        scaler = torch.amp.GradScaler("cpu", init_scale=value)
        scaler.scale(torch.ones(()))
        return {"ema": Shadows(value), "scaler": scaler, "dict": {"sums": {"loss": torch.tensor(value)}}}

    def tensors(objects):
        return [objects["ema"].shadows[0], objects["scaler"]._scale, objects["dict"]["sums"]["loss"]]

    loading = objects(1.0)
    held = tensors(loading)
    assert not object_states.load(loading, object_states.states_of(objects(2.0)))
    assert [*map(id, tensors(loading))] == [*map(id, held)] and [each.tolist() for each in held] == [[2, 2], 2, 2]


def test_a_tensor_whose_memory_has_another_use_is_replaced():
    model, rows, zero = torch.nn.Linear(2, 2), torch.zeros(4), torch.zeros(())
    weights = model.weight.tolist()
    own = {"best": model.state_dict(), "row": rows[:2], "low": zero, "high": zero, "grown": torch.zeros(1)}
    saved = {
        "best": {"weight": torch.ones(2, 2), "bias": torch.ones(2)},
        "row": torch.ones(2),
        "low": torch.tensor(1.0),
        "high": torch.tensor(2.0),
        "grown": torch.ones(2),
    }
    object_states.load({"own": own}, {"own": saved}, [model])
    torch.testing.assert_close(own, saved)
    assert model.weight.tolist() == weights and not rows.any()


CAPTURED = """
    optimizer = {optimizer}
    schedule = torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.5)
    toy.loss(model, torch.arange(4)).backward()
    toy.step(optimizer)
    own = dict(best=model.state_dict(), sum=torch.zeros(()))
    tensors = lambda: [*toy.tensors_of(optimizer), *model.state_dict().values(), own["sum"]]
    held = tensors()
"""

AT_EPOCH_END = """
    schedule.step()
    own["sum"] += 1
    toy.record(kept=[each.data_ptr() for each in tensors()] == [each.data_ptr() for each in held])
    toy.record(progress=[epoch, optimizer.param_groups[0]["lr"], own["sum"]])
"""

ADAM = "torch.optim.AdamW(model.parameters(), torch.tensor(0.125))"


def captured(optimizer=ADAM, interface="steps"):
    before = CAPTURED.format(optimizer=optimizer)
    return script(before, AT_EPOCH_END, interface=interface, given="state=dict(own=own)", epochs=4)


def assert_kept(run):
    assert run.codes == {0: 0, 1: 0} and not run.errors
    assert all(each and all(each) for each in run.values("kept"))
    assert [each[-1] for each in run.values("progress")] == [[3, 0.125 / 16, 4]] * 2


@pytest.mark.parametrize(
    ("optimizer", "interface"),
    [(ADAM, "steps"), (ADAM, "sync"), ("toy.MasterWeights(model.parameters(), torch.tensor(0.125), 0.5)", "sync")],
)
def test_a_run_continues_in_the_tensors_of_its_script(new_run, optimizer, interface):
    assert_kept(new_run(captured(optimizer, interface)).start().train(4).resume().train().finish())


def test_a_worker_returns_with_a_peers_moments_in_its_own_tensors(new_run):
    run = new_run(captured()).start().train(3)
    run.kill(1)
    assert_kept(run.train(1).start(1, returning=True).prepare_return(1).train().finish())


def test_a_state_that_leads_back_into_a_pass_has_the_rate_of_that_pass():
    optimizer = torch.optim.AdamW([torch.zeros(1, requires_grad=True)], torch.tensor(0.5))
    ends = PassEnds()

    def place():
        return {"groups": {"AdamW": [[0]]}, "states": {"AdamW": optimizer.state_dict()}, "pace": {"lanes": {}}}

    ends.add(lambda: False, place())
    optimizer.param_groups[0]["lr"].fill_(0.25)

    assert ends.rewound(place())["states"]["AdamW"]["param_groups"][0]["lr"] == 0.5
