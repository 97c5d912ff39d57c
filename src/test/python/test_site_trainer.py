"""Tests Hugging Face's trainer with `data="own"`."""

import math
from itertools import chain

import pytest
from dealer import SiteDealer
from standin import train_until

import laconic
from laconic.errors import UsageError

# An epoch has 6 + 2 steps. Alone, each site would choose another epoch than the second, and so would the plain mean of
# their losses.
SCRIPT = """
    from transformers import EarlyStoppingCallback, Trainer, TrainingArguments
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    LOSSES = [[1.0, 2, 4, 9, 9, 9], [9.0, 4, 1, 9, 9, 9]][toy.rank()]
    class Model(nn.Module):
        def __init__(self):
            super().__init__()
            torch.manual_seed(1)
            self.layers = nn.Sequential(nn.Linear(4, 4), nn.Linear(4, 3))
        def forward(self, labels):
            if self.training:
                toy.record(rows=labels, rate=trainer.optimizer.param_groups[0]["lr"])
                return dict(loss=toy.loss(self.layers, labels))
            toy.record(evaluated=self.state_dict())
            return dict(loss=torch.tensor(LOSSES[trainer.state.global_step // 8 - 1]).float())
    arguments = TrainingArguments(
        f"out-{toy.rank()}", num_train_epochs=6, per_device_train_batch_size=2,
        gradient_accumulation_steps=2, learning_rate=0.048,
        eval_strategy="epoch", save_strategy="epoch", load_best_model_at_end=True,
        prediction_loss_only=True, use_cpu=True
    )
    model, rows, held = Model(), [range(24), range(24, 32)][toy.rank()], range([6, 2][toy.rank()])
    trainer = Trainer(
        model,
        arguments,
        lambda rows: dict(labels=torch.tensor(rows)),
        list(rows),
        list(held),
        callbacks=[EarlyStoppingCallback(2)],
    )
    laconic.prepare(trainer, data="own", local=["layers.1.*"]).train()
    toy.record(
        final=model.state_dict(),
        losses=[each["eval_loss"] for each in trainer.state.log_history if "eval_loss" in each],
    )
"""


@pytest.mark.parametrize("delay", [-1, pytest.param(0, marks=pytest.mark.slow)])
def test_the_sites_have_one_schedule_and_decide_by_all_rows(new_run, delay):
    run = new_run(SCRIPT, delay=delay, dealer=SiteDealer())
    run.dealer.accumulation = 2
    run.start().train().finish()
    assert run.values("losses") == [[[3, 2.5, 3.25, 9]]] * 2 and not run.warnings
    assert sorted(chain(*chain(*run.values("rows")))) == sorted([*range(32)] * 4)
    assert run.values("final") == [[each[1]] for each in run.values("evaluated")]
    assert run.values("rate")[1][2::2] == pytest.approx([0.001 * (48 - step) for step in range(6, 32, 4)])
    assert {each.get("validation_loss") for each in run.statuses[1]} == {None, 3, 2.5, 3.25, 9}
    assert [run.sites[site]["score"] for site in range(2)] == [{"loss": 2}, {"loss": 4}]  # of the best model


def test_a_nan_and_an_absent_site_neither_stop_the_trainer_nor_choose_its_model(new_run):
    """The second site has a NaN in the second epoch, and misses the next two. The first one's loss is then lowest."""
    losses = "[[4.0, 3, 0, 0, 2, 1], [8.0, float('nan'), 0, 0, 6, 9]]"
    script = SCRIPT.replace("[[1.0, 2, 4, 9, 9, 9], [9.0, 4, 1, 9, 9, 9]]", losses)
    run = new_run(script.replace("learning_rate=", 'lr_scheduler_type="reduce_lr_on_plateau", learning_rate=')).start()
    train_until(run, "evaluated", 2).train(1).kill(1)
    train_until(run, "evaluated", 3).train(1).start(1, returning=True).prepare_return(1).train().finish()
    assert run.values("losses")[0] == [pytest.approx([5, 4.25, math.nan, math.nan, 3, 3], nan_ok=True)]
    assert run.values("final")[0] == [run.values("evaluated")[0][4]] and run.codes == {0: 0, 1: 0}
    assert any(each.startswith("site 1 missed an evaluation") for each in run.warnings)


@pytest.mark.slow
def test_a_restarted_site_has_the_local_tensors_of_the_best_checkpoint(new_run):
    run = new_run(SCRIPT, delay=0).start()
    while sum("evaluated" in each for round in run.rounds for each in round.get(1, ())) < 3:
        run.train(1)
    run.train(1, keep=True).train(1).await_kept(len(run.rounds) - 2).kill(1)
    run.start(1, returning=True).prepare_return(1).train().finish()
    assert run.values("final") == [[each[1]] for each in run.values("evaluated")]


BY_STEPS = SCRIPT.replace(
    'eval_strategy="epoch", save_strategy="epoch"', 'eval_strategy="steps", eval_steps=8, save_steps=8'
)


def after_two_evaluations(new_run, script):
    """With four fragments, a meeting takes several rounds."""
    return train_until(new_run(script, fragments=4).start(), "evaluated", 2)


@pytest.mark.parametrize(
    ("script", "rounds"),
    [(SCRIPT, 2), (SCRIPT, 4), (SCRIPT, 12), (BY_STEPS, 4)],
    ids=["before the meeting", "at the meeting", "after the early stop", "by steps"],
)
def test_a_stop_neither_loses_nor_repeats_an_evaluation(new_run, script, rounds):
    run = after_two_evaluations(new_run, script).train(rounds).resume().train().finish()
    assert run.values("losses") == [[[3, 2.5, 3.25, 9]]] * 2 and run.codes == {0: 0, 1: 0}


def test_a_state_of_an_earlier_release_loses_no_evaluation_either(new_run):
    earlier = (
        "    from laconic._trainers.hugging_face_events import OwedEvents\n    OwedEvents.saved = lambda *_, **__: None"
    )
    run = after_two_evaluations(new_run, earlier + SCRIPT).train(4).resume().train().finish()
    assert run.values("losses") == [[[3, 2.5, 3.25, 9]]] * 2


@pytest.mark.parametrize("away", [2, 5], ids=["first round", "last round"])
def test_a_site_that_returns_at_a_meeting_evaluates_the_common_model(new_run, away):
    run = after_two_evaluations(new_run, SCRIPT)
    run.kill(1)
    run.train(away).start(1, returning=True).prepare_return(1).train().finish()
    shared = [[each["layers.0.bias"] for each in own] for own in run.values("evaluated")]
    assert run.values("losses")[0] == [[3, 2.5, 3.25, 9]] and shared[0] == shared[1]


def test_the_table_has_each_figure(finished):
    script = SCRIPT.replace("prediction_loss_only=True, ", "").replace(
        "callbacks=", "compute_metrics=lambda _: dict(f1=toy.rank()), callbacks="
    )
    run = finished(script.replace("dict(loss=torch.tensor(", "dict(logits=labels, loss=torch.tensor("))
    assert [run.sites[site]["score"] for site in range(2)] == [{"loss": 2, "f1": 0}, {"loss": 4, "f1": 1}]


def test_an_accelerator_refuses_the_keyword():
    with pytest.raises(UsageError, match='data="own" cannot move'):
        laconic.prepare(type("Accelerator", (), {"__module__": "accelerate.accelerator"})(), data="own")
