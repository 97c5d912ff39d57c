"""Tests of scripts that add, untie, tie or resize a parameter during the training."""

from textwrap import dedent, indent

import pytest
from dealer import Dealer, ListDealer
from nets import torch

from laconic._exchange.finite import Finite
from laconic._recovery.health import Health
from laconic._rounds.rounds import AUTO

MODEL = """
    class Adapted(nn.Module):
        def __init__(self, base):
            super().__init__()
            self.base, self.scale, self.down = base, 0.5, nn.Linear(4, 4, bias=False)
            self.norm = nn.BatchNorm1d(4)
            nn.init.constant_(self.down.weight, 0.1)
        def forward(self, x):
            return self.base(x) + self.scale * self.norm(self.down(x))
    class Net(nn.Module):
        def __init__(self):
            super().__init__()
            self.embedding, self.head = nn.Embedding(8, 4), nn.Linear(4, 8, bias=False)
            self.layers, self.depth = nn.ModuleList([nn.Linear(4, 4), nn.Linear(4, 4)]), 2
            self.embedding.weight = self.head.weight
        def forward(self, words):
            x = self.embedding(words)
            for layer in self.layers[: self.depth]:
                x = layer(x).tanh()
            return self.head(x)
    def fresh(layer):
        for p in layer.parameters():
            p.data = torch.arange(p.numel()).view(p.shape).sin()
        return layer
    def train(batch):
        words = torch.arange(8).roll(int(batch))[:5]
        loss = nn.functional.cross_entropy(model(words), (3 * words + 1) % 8)
        loss.backward()
        toy.record(loss=loss)
        toy.step(*optimizers)
        model.zero_grad()
    torch.manual_seed(1)
    model, done = Net(), False
    optimizer = torch.optim.Adam(model.parameters(), 0.05)
    optimizers = [optimizer]
"""

CHANGES = {
    "untie": """
        model.head.weight = nn.Parameter(model.embedding.weight.detach().clone())
        optimizer.add_param_group({"params": [model.head.weight], "lr": 0.02})
    """,
    "tie": "model.layers[1].weight = model.layers[0].weight",
    "untie and tie": """
        optimizer.add_param_group({"params": [own := nn.Parameter(model.head.weight.detach().clone())]})
        model.head.weight = own
        train(0) if epoch == 1 else None
        model.head.weight = model.embedding.weight
    """,
    "append": """
        model.layers.append(fresh(nn.Linear(4, 4)))
        model.depth += 1
        optimizer.add_param_group({"params": model.layers[2].parameters()})
    """,
    "adapter": """
        model.layers[0] = layer = Adapted(model.layers[0].requires_grad_(False))
        optimizer.add_param_group({"params": [p for p in layer.parameters() if p.requires_grad]})
    """,
    "replace": """
        old, model.layers[1] = model.layers[1], fresh(nn.Linear(4, 4))
        optimizer.param_groups[0]["params"][-2:] = model.layers[1].parameters()
        for p in old.parameters():
            del optimizer.state[p]
    """,
    "grow": """
        weight = model.head.weight
        weight.data = torch.cat([weight.data, torch.ones(2, 4)])
        for key in "exp_avg", "exp_avg_sq":
            grown = torch.zeros(10, 4)
            grown[:8] = optimizer.state[weight][key]
            optimizer.state[weight][key] = grown
    """,
    "shrink": """
        first, second = model.layers
        first.weight.data, first.bias.data = first.weight.data[:3].clone(), first.bias.data[:3].clone()
        second.weight.data = second.weight.data[:, :3].clone()
        optimizer.state.clear()
    """,
    "remove": "del model.layers[1]",
}

QUICK = "untie", "adapter"

ONCE, AGAIN = "epoch == 1", "epoch >= 1 and not done"
"""A restarted script skips the change, or makes it again."""


def epochs(change, condition):
    loop = f"""
with laconic.sync(model, optimizer) as run:
    for epoch in run.epochs(4):
        if {condition}:
            done = True
{indent(dedent(CHANGES.get(change, change)), " " * 12)}
        for number in run.shard(range(8)):
            train(number)
toy.record(final=model.state_dict())
"""
    return dedent(MODEL) + loop


def lists(arrays):
    return {name: array.tolist() for name, array in arrays.items()}


def assert_one_model(run):
    assert run.codes == {0: 0, 1: 0} and not run.errors
    assert run.values("final") == [[lists(run.model)]] * 2
    assert not [each for each in run.warnings if "no saved state" in each or "do not exchange" in each]


@pytest.mark.parametrize(
    "change", [each if each in QUICK else pytest.param(each, marks=pytest.mark.slow) for each in CHANGES]
)
def test_a_continued_run_ends_as_an_undisturbed_one(new_run, finished, change):
    expected = finished(epochs(change, ONCE))
    assert_one_model(expected)
    for condition in ONCE, AGAIN:
        run = new_run(epochs(change, condition)).start().train(5).resume().train().finish()
        assert_one_model(run)
        assert lists(run.model) == lists(expected.model)


def test_spoiled_moments_begin_anew_if_the_saved_ones_have_another_shape():
    p = torch.nn.Parameter(torch.ones(3))
    optimizer = torch.optim.Adam([p])
    p.grad = torch.full([3], torch.nan)
    optimizer.step()
    saved = {0: {"step": torch.tensor(5.0), "exp_avg": torch.ones(2), "exp_avg_sq": torch.ones(2)}}

    Health._heal_moments(None, optimizer, saved, is_eager=False, are_all_spoiled=False, are_finite=Finite())

    assert lists(optimizer.state[p]) == {"step": 0, "exp_avg": [0, 0, 0], "exp_avg_sq": [0, 0, 0]}


def losses(run, rank):
    return [each["loss"] for each in run.records(rank, "loss")]


@pytest.mark.parametrize(
    ("change", "condition", "saved_in"),
    [("untie", ONCE, None), ("adapter", AGAIN, None), ("grow", ONCE, 1), ("replace", AGAIN, 1), ("append", ONCE, 3)],
)
def test_a_returning_worker_gets_the_changed_model_from_a_peer(new_run, change, condition, saved_in):
    """Both workers train on the same batch, so their losses show whether they have the same weights and moments."""
    run = new_run(epochs(change, condition).replace("train(number)", "train(1)")).start()
    for round in range(1, 4):
        run.train(1)
        if round == saved_in:
            run.request("keep")
    run.kill(1)
    run.train(1).start(1, returning=True)
    if saved_in:
        run.prepare_return(1)
    assert_one_model(run.train().finish())
    # A save from after the change gives the worker its own moments, which are a round older.
    assert losses(run, 1)[-4:] == pytest.approx(losses(run, 0)[-4:], rel=0.05 if saved_in == 3 else 0.005)


def test_a_worker_that_has_missed_the_change_catches_up(new_run):
    run = new_run(epochs("adapter", ONCE).replace("train(number)", "train(1)")).start().train(1)
    run.train(4, without=[1]).train().finish()
    assert_one_model(run)
    assert losses(run, 1)[-2:] == pytest.approx(losses(run, 0)[-2:], rel=0.05)


@pytest.mark.parametrize("change", ["adapter", "grow"])
def test_a_worker_that_returns_after_the_end_has_the_changed_model(new_run, change):
    run = new_run(epochs(change, ONCE)).start().train(1)
    run.kill(0)
    assert_one_model(run.train().start(0, returning=True).train().finish())


def test_a_delay_and_fragments_continue_with_the_saved_loss(new_run, finished):
    text, settings = epochs("grow", AGAIN), {"delay": 1, "fragments": 2}
    run = new_run(text, **settings).start().train(6).resume().train().finish()
    assert_one_model(run)
    assert losses(run, 0) == pytest.approx(losses(finished(text, **settings), 0), rel=0.05)


def test_an_optimizer_and_a_schedule_of_added_parameters_get_their_states(new_run, finished):
    change = """
        model.head.weight = nn.Parameter(model.embedding.weight.detach().clone())
        optimizers.insert(0, torch.optim.Adam([model.head.weight], 0.1))
        schedule = torch.optim.lr_scheduler.ExponentialLR(optimizers[0], 0.5)
    """
    text = epochs(change, AGAIN).replace("    train(number)", "    done and schedule.step(), train(number)")
    run = new_run(text).start().train(5).resume().train().finish()
    assert_one_model(run)
    assert lists(run.model) == lists(finished(text).model)


HOOKED = "import torch.nn.utils.prune; torch.nn.utils.prune.l1_unstructured(model.layers[0], 'weight', 0.5)"

UNDESCRIBED = """
    model.layers[0] = Adapted(model.layers[0])
    model.layers[0].activation = torch.tanh
    optimizer.add_param_group({"params": model.layers[0].down.parameters()})
"""

WITH_VARIABLE = """
    model.last = nn.Linear(8, 8)
    optimizer.add_param_group({"params": model.last.parameters()})
    Net.forward = lambda self, words, forward=Net.forward: self.last(forward(self, words))
"""

WITH_OPTIMIZER = """
    model.head.weight = nn.Parameter(model.embedding.weight.detach().clone())
    optimizers.insert(0, torch.optim.SGD([model.head.weight], 0.1))
"""


@pytest.mark.parametrize(
    ("change", "name"),
    [(HOOKED, "layers.0.weight"), (UNDESCRIBED, "layers.0"), (WITH_VARIABLE, "last.weight"), (WITH_OPTIMIZER, "head")],
    ids=["hook", "function", "variable", "optimizer"],
)
def test_a_change_that_only_the_script_can_make_is_refused_before_a_step(new_run, change, name):
    run = new_run(epochs(change, ONCE)).start().train(5).resume().train()
    assert f"the script has changed {name}" in run.errors[0]["error"] and len(run.rounds) == 5


def test_a_change_that_is_repeated_too_late_is_refused(new_run):
    text = epochs("untie", "epoch >= 2 and not done")
    loop = "        for number in run.shard(range(8)):\n            train(number)\n"
    text = (
        text.replace(loop, "").replace("        if epoch", loop + "        if epoch").replace("epochs(4)", "epochs(6)")
    )
    run = new_run(text).start().train(7).resume().train()
    assert "has made head.weight anew" in run.errors[0]["error"]


def test_a_layer_that_the_script_renews_in_each_epoch_is_not_refused(new_run, finished):
    text = epochs("replace", "epoch in (1, 2, 4)").replace("epochs(4)", "epochs(5)")
    run = new_run(text).start().train(7).resume().train().finish()
    assert_one_model(run)
    assert lists(run.model) == lists(finished(text).model)


def test_a_second_change_in_a_later_epoch_is_not_refused(new_run, finished):
    text = epochs("replace", "epoch in (1, 3)")
    run = new_run(text).start().train(5).resume().train().finish()
    assert lists(run.model) == lists(finished(text).model)
    assert any("has made layers.1.weight, layers.1.bias anew" in each for each in run.warnings)


def test_a_continued_run_counts_an_unfrozen_layer_as_exchanged(new_run):
    text = epochs("model.requires_grad_(True)", ONCE).replace(
        "optimizers = [optimizer]", "optimizers = [optimizer]; model.layers[0].requires_grad_(False)"
    )
    run = new_run(text).start().train(5).resume().train().finish()
    counts = [each.split(" tensors are exchanged")[0][-6:] for each in run.understood if "are exchanged" in each]
    assert counts[0] == "3 of 5" and counts[-1] == "5 of 5"


STEPS = """
with laconic.sync(model, optimizer, {options}) as run:
    for step in run.steps(24):
        if step >= 4 and not done:
            done = True
{change}
        train(step)
toy.record(final=model.state_dict())
"""


def steps(change, options):
    return dedent(MODEL) + STEPS.format(change=indent(dedent(CHANGES.get(change, change)), " " * 12), options=options)


@pytest.mark.parametrize("change", ["untie", "append"])
def test_at_its_own_pace_a_stopped_run_goes_on_with_its_loss(new_run, change):
    run = new_run(steps(change, "pace='own'").replace("train(step)", "train(1)")).start().train(4).stop()
    before = min(each["loss"] for each in run.rounds[-1][0] if "loss" in each)
    run.dealer = Dealer()
    assert_one_model(run.start().train().finish())
    assert next(each["loss"] for round in run.rounds[4:] for each in round.get(0, ()) if "loss" in each) < before


def test_at_its_own_pace_a_step_from_before_the_change_is_not_refused(new_run):
    text = steps(UNDESCRIBED, "pace='own'").replace("train(step)", "toy.record(step=step, done=done); train(step)")
    dealer = ListDealer([0, 1, 2, *range(4, 200)], [3, 398, 399])
    run = new_run(text.replace("steps(24)", "steps(400)"), delay=AUTO, fragments=2, dealer=dealer).start(0).train(4)
    assert_one_model(run.start(1, returning=True).train().finish())
    assert [(each["step"], each["done"]) for each in run.records(1, "step")] == [(3, False), (398, True), (399, True)]


@pytest.mark.parametrize("change", ["adapter", pytest.param("grow", marks=pytest.mark.slow)])
def test_the_changes_are_made_on_the_models_device(new_run, finished, change):
    text = "gpu.install()\n" + epochs(change, ONCE).replace("Net(), False", "Net().cuda(), False")
    for made in "requires_grad_(False))", "torch.ones(2, 4)", "torch.zeros(10, 4)", "torch.arange(8)":
        text = text.replace(made, made + ".cuda()")
    run = new_run(text).start().train(5).resume().train().finish()
    assert_one_model(run)
    assert lists(run.model) == lists(finished(text).model)


def test_a_worker_asks_for_the_mean_of_a_new_parameter_only_after_it_has_reported_one(new_run):
    """The JVM would never answer. With a delay, a merge lies between the change and the next report."""
    run = new_run(steps("untie", "").replace("step >= 4", "step >= 5"), local_steps=4, delay=1)
    reply = run._reply

    def checked(call, data):
        assert call["ask"] != "mean" or run._buffers
        return reply(call, data)

    run._reply = checked
    assert_one_model(run.start().train().finish())


def test_a_state_that_is_saved_before_the_first_step_keeps_what_waits(new_run, finished):
    text = epochs("append", ONCE).replace("        for number", "        run.mean(0)\n        for number")
    run = new_run(text).start().train(4).resume().train(1).resume().train().finish()
    assert_one_model(run)
    assert lists(run.model) == lists(finished(text).model)


EARLIER_RELEASE = """
from laconic._recovery import late_parameters
def completed(self, place):
    return {**place, "groups": {"Adam": [[max(-1, p) for p in each] for each in place["groups"]["Adam"]]}}
late_parameters.LateParameters.completed = completed
"""


def test_the_state_of_an_earlier_release_serves_a_script_that_makes_its_change_again(new_run, finished):
    run = new_run(EARLIER_RELEASE + epochs("untie", AGAIN)).start().train(5).resume().train().finish()
    assert lists(run.model) == lists(finished(epochs("untie", AGAIN)).model)
    run = new_run(EARLIER_RELEASE + epochs("untie", ONCE)).start().train(5).resume().train()
    assert "the script has changed head.weight" in run.errors[0]["error"]


@pytest.mark.parametrize("local", ["[]", "['layers.*']"])
def test_a_site_keeps_its_added_layer(new_run, local):
    text = epochs("append", ONCE).replace("optimizer) as", f"optimizer, data='own', local={local}) as")
    text = text.replace("train(number)", "train(1)").replace("shard(range(8))", "shard(DataLoader(range(4)))")
    text = text.replace("toy.record(loss=loss)", "toy.record(weight=model.layers[-1].weight, pid=os.getpid())")
    run = new_run(text).start().train(4).train(1, keep=True).train(1)
    run.await_kept(4).kill(1)
    run.start(1, returning=True).prepare_return(1).train().finish()
    assert run.codes == {0: 0, 1: 0} and ("layers.2.weight" in run.model) == (local == "[]")
    records = run.records(1, "weight")
    before = [each["weight"] for each in records if each["pid"] == records[0]["pid"]]
    assert torch.allclose(torch.tensor(records[len(before)]["weight"]), torch.tensor(before[-1]), atol=0.15)
    assert records[len(before)]["weight"] != torch.arange(16).view(4, 4).sin().tolist()


@pytest.mark.parametrize("condition", [ONCE, AGAIN])
def test_a_site_without_a_later_state_must_tie_its_layers_again(new_run, condition):
    text = epochs("tie", condition).replace("optimizer) as", "optimizer, data='own') as")
    text = text.replace("train(number)", "train(1)").replace("shard(range(8))", "shard(DataLoader(range(4)))")
    run = new_run(text).start().train(5)
    run.kill(1)
    for path in run.folder.glob("worker-1.state*"):
        path.unlink()
    run.start(1, returning=True).train()
    assert ["their ties" in each["error"] for each in run.errors.values()] == [True] * (condition == ONCE)


def test_a_compiled_step_loses_only_its_first_gradient(new_run):
    text = epochs("untie", AGAIN).replace(
        "def train(", "forward = torch.compile(lambda x: model(x), backend='eager', fullgraph=True)\ndef train("
    )
    text = text.replace("cross_entropy(model(", "cross_entropy(forward(").replace("train(number)", "train(1)")
    run = new_run(text).start().train(5).resume().train().finish()
    assert_one_model(run)
    assert losses(run, 0)[11] < losses(run, 0)[9]


HUGGING_FACE = """
    import transformers
    torch.manual_seed(1)
    model = transformers.GPT2LMHeadModel(transformers.GPT2Config(
        vocab_size=8, n_positions=4, n_embd=4, n_layer=1, n_head=1, tie_word_embeddings=TIED
    )).eval()
    optimizer = torch.optim.Adam(model.parameters(), 0.05)
    with laconic.sync(model, optimizer) as run:
        for epoch in run.epochs(4):
            if CONDITION:
                model.resize_token_embeddings(12, mean_resizing=False)
                optimizer.param_groups[0]["params"] = list(model.parameters())
                optimizer.state.clear()
            for number in run.shard(range(8)):
                words = (torch.arange(4)[None] + number) % (12 if epoch else 8)
                model(words, labels=words).loss.backward()
                toy.step(optimizer)
    toy.record(final=model.state_dict())
"""


@pytest.mark.slow
@pytest.mark.parametrize("tied", ["True", "False"])
def test_resized_token_embeddings_survive_a_restart(new_run, finished, tied):
    text = HUGGING_FACE.replace("TIED", tied)
    expected = finished(text.replace("CONDITION", ONCE))
    for condition in ONCE, "epoch >= 1 and model.config.vocab_size == 8":
        run = new_run(text.replace("CONDITION", condition)).start().train(5).resume().train().finish()
        assert_one_model(run)
        assert lists(run.model) == lists(expected.model)


TRAINER = """
    import peft, transformers
    torch.manual_seed(1)
    model = transformers.GPT2LMHeadModel(transformers.GPT2Config(
        vocab_size=8, n_positions=4, n_embd=4, n_layer=1, n_head=1, resid_pdrop=0, embd_pdrop=0, attn_pdrop=0
    ))
    class Changing(transformers.TrainerCallback):
        def on_epoch_begin(self, args, state, control, optimizer, **_):
            if state.epoch >= 1 and not hasattr(model, "peft_config"):
                torch.manual_seed(2)
                model.add_adapter(peft.LoraConfig(r=2, target_modules=["c_fc"], fan_in_fan_out=True))
                optimizer.param_groups[0]["params"] += [p for p in model.parameters() if p.requires_grad]
    rows = [dict.fromkeys(["input_ids", "labels"], (torch.arange(4) + row) % 8) for row in range(16)]
    arguments = transformers.TrainingArguments(
        "out", num_train_epochs=4, per_device_train_batch_size=2, learning_rate=0.05, save_strategy="no", use_cpu=True
    )
    laconic.prepare(transformers.Trainer(model, arguments, train_dataset=rows, callbacks=[Changing()])).train()
"""


@pytest.mark.slow
def test_an_adapter_that_a_trainers_callback_adds_survives_a_restart(new_run, finished):
    run = new_run(TRAINER).start().train(5).resume().train().finish()
    assert run.codes == {0: 0, 1: 0} and any("lora_B" in name for name in run.model)
    assert lists(run.model) == lists(finished(TRAINER).model)
