"""Tests of what the trainers of Hugging Face and Lightning count, keep and average over all workers."""

import errno
import fcntl
import os
import shutil
import tempfile
from textwrap import dedent

import numpy as np
import pytest
from dealer import ListDealer
from forks import COLD
from safetensors.numpy import load_file
from torch.utils.data import DataLoader

from laconic._data.shard import shard_of
from laconic._data.sharing import Sharing
from laconic._trainers.trainer_loop import in_turn

HUGGING_FACE = """
    from transformers import Trainer, TrainingArguments
    class Model(nn.Module):
        main_input_name = "input_ids"
        def __init__(self):
            super().__init__()
            self.layers = toy.network()
        def num_parameters(self, **_):
            return 5
        def forward(self, input_ids, labels):
            loss = toy.loss(self.layers, labels)
            if self.training: toy.record(loss=loss)
            return {"loss": loss if self.training else torch.tensor(abs(trainer.state.global_step - 4.0))}
    def collate(rows):
        return {
            "labels": torch.tensor(rows),
            "input_ids": torch.zeros(len(rows), max(rows) + 1 if model.training else 1),
        }
    model = Model()
    model.register_forward_pre_hook(
        lambda _, __, named: toy.record(tokens=named["input_ids"].numel()) if model.training else None, with_kwargs=True
    )
    arguments = TrainingArguments(
        f"out-{toy.rank()}", num_train_epochs=3, per_device_train_batch_size=4, learning_rate=0.05,
        eval_strategy="epoch",
        save_strategy="epoch", load_best_model_at_end=True, include_num_input_tokens_seen=True,
        prediction_loss_only=True, use_cpu=True
    )
    trainer = laconic.prepare(Trainer(model, arguments, collate, list(range(32)), list(range(4))))
    output, state = trainer.train(), trainer.state
    toy.record(
        final=model.state_dict(),
        totals=[output.training_loss, state.num_input_tokens_seen, output.metrics["total_flos"]],
    )
"""

LIGHTNING = """
    import lightning, torchmetrics
    from lightning.pytorch.callbacks import *
    class Model(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.layers = NETWORK
            self.trained, self.validated = torchmetrics.SumMetric(), torchmetrics.SumMetric()
        def count(self, stage, metric, rows):
            metric.update(rows)
            self.log(f"{stage} metric", metric, on_step=False, on_epoch=True)
            for how in "mean", "sum", "max":
                self.log(
                    f"{stage} {how}",
                    getattr(rows.float(), how)(),
                    on_epoch=True,
                    sync_dist=True,
                    reduce_fx=how,
                    batch_size=len(rows),
                )
        def training_step(self, rows):
            self.count("train", self.trained, rows)
            return toy.loss(self.layers, rows)
        def validation_step(self, rows):
            self.count("val", self.validated, rows)
            self.log("val_loss", abs(self.current_epoch - 0.0))
            toy.record(validated=self.state_dict())
        def on_train_epoch_start(self):
            toy.record(began=self.state_dict())
        def configure_optimizers(self):
            return torch.optim.SGD(self.parameters(), 0.1)
    model, best = Model(), ModelCheckpoint(monitor="val_loss")
    trainer = laconic.prepare(lightning.Trainer(
        max_epochs=3, accelerator="cpu", num_sanity_val_steps=0,
        default_root_dir=f"out-{toy.rank()}", callbacks=[best, *CALLBACKS]
    ))
    trainer.fit(model, DataLoader(range(32), 4, shuffle=True), DataLoader(range(6), 6))
    toy.record(final=model.state_dict(), metrics=trainer.callback_metrics)
    trainer.validate(dataloaders=DataLoader(range(6), 6), ckpt_path="best")
    toy.record(best=Model.load_from_checkpoint(best.best_model_path).state_dict())
"""


def lightning(callbacks="", network="toy.network()"):
    return f"CALLBACKS = lambda: [{callbacks}]\n" + dedent(LIGHTNING).replace("*CALLBACKS", "*CALLBACKS()").replace(
        "NETWORK", network
    )


def lists(arrays):
    return {name: array.tolist() for name, array in arrays.items()}


@pytest.mark.parametrize(
    ("text", "length", "name"),
    [(HUGGING_FACE, "num_train_epochs=3", "eval_loss"), (lightning(), "max_epochs=3", "val_loss")],
    ids=["hugging face", "lightning"],
)
def test_a_trainers_numbers_arrive_and_its_epochs_are_compared(new_run, text, length, name):
    run = new_run(text).start().train(folder="").finish_and_drain()
    assert sorted({step for step, _, _ in run.logged[0][name]}) == [4, 8, 12]
    run = new_run(text.replace(length, f"{length} + toy.rank()")).start().train(folder="").finish()
    assert not run.rounds and "worker 0 plans 3 epochs, but worker 1 plans 4 epochs" in run.errors[1]["error"]


ADDED_NUMBERS = """
    from transformers import TrainerCallback
    class Trainer(Trainer):
        def log(self, logs, start_time=None):
            super().log({**logs, "eval_reward" if "eval_loss" in logs else "reward": 0.5, "text": "none"}, start_time)
        def evaluate(self, **named):
            return {**super().evaluate(**named), "eval_bleu": 3.0}
    class Adding(TrainerCallback):
        def on_log(self, args, state, control, logs, **_):
            logs["memory"] = 2.0
        def on_evaluate(self, args, state, control, metrics, **_):
            metrics["eval_perplexity"] = 4.0
    trainer = laconic.prepare(
        Trainer(model, arguments, collate, list(range(32)), list(range(4)), callbacks=[Adding()]), DATA
    )
"""


@pytest.mark.parametrize("data", ["", "data='own'"])
def test_the_numbers_that_a_subclass_or_a_callback_adds_are_logged(new_run, data):
    start = HUGGING_FACE.partition("    trainer = ")[0].replace("epochs=3", "epochs=1, logging_steps=4")
    run = new_run(start + ADDED_NUMBERS.replace("DATA", data) + "    trainer.train()", workers=1)
    logged = run.start().train().finish_and_drain().logged[0]
    assert logged["eval_reward"] == [[8, 0.5, 1]] and [each[:2] for each in logged["reward"][:2]] == [
        [4, 0.5],
        [8, 0.5],
    ]
    assert len(logged["eval_loss"]) == 1 and "memory" in logged and not logged.keys() & {"text", "epoch"}
    unlogged = [logged.get(name) for name in ("eval_bleu", "eval_perplexity")]
    assert unlogged == ([None, None] if data else [[[8, 3, 1]], [[8, 4, 1]]])


def test_the_numbers_that_a_lightning_callback_gives_a_logger_are_logged(new_run):
    logged = new_run(lightning("LearningRateMonitor('epoch')")).start().train().finish_and_drain().logged
    assert [logged[rank]["lr-SGD"] for rank in (0, 1)] == [[[step, 0.1, 1] for step in (0, 4, 8)]] * 2
    assert [each[0] for each in logged[0]["train mean_epoch"]] == [4, 8, 12]


def restarted(run, how):
    """The best checkpoint is that of the second round."""
    run.start().train(3)
    if how == "resume":
        run.resume()
    elif how is not None:
        run.kill(how)
        run.start(how, returning=True)
    return run.train().finish()


@pytest.mark.parametrize("how", [None, "resume"])
def test_hugging_face_ends_with_the_best_model_and_counts_all_workers(new_run, how):
    run = restarted(new_run(HUGGING_FACE), how)
    best = lists(load_file(run.folder / "out-0/checkpoint-4/model.safetensors"))
    assert run.values("final") == [[best]] * 2 and lists(run.model) == best
    assert best != lists(load_file(run.folder / "out-0/checkpoint-12/model.safetensors"))
    assert run.values("totals")[0][0][0] == pytest.approx(np.mean(run.values("loss")))
    if how is None:
        tokens = np.sum(run.values("tokens"))
        assert run.values("totals") == [[pytest.approx([np.mean(run.values("loss")), tokens, 6 * 5 * tokens])]] * 2


@pytest.mark.slow
@pytest.mark.parametrize("text", [HUGGING_FACE, lightning()], ids=["hugging face", "lightning"])
def test_a_worker_that_imports_its_library_itself_trains_as_a_fork_does(new_run, finished, text):
    run = new_run(text).start(0)
    run.script.write_text(f"{run.script.read_text()}\n{COLD}")
    run.start(1).train().finish()
    assert run.codes == {0: 0, 1: 0}
    assert lists(run.model) == lists(finished(text).model)


@pytest.mark.parametrize(
    ("text", "files"),
    [(HUGGING_FACE, ["checkpoint-12/trainer_state.json", "checkpoint-4/model.safetensors"]), (lightning(), ["*.ckpt"])],
    ids=["hugging face", "lightning"],
)
def test_the_files_move_with_the_duty_and_include_an_earlier_best_one(new_run, text, files):
    run = new_run(f"import os\nos.environ['LACONIC_DUTY'] = 'duty'\n{dedent(text)}").start().train(3)
    assert not any((run.folder / "out-1").rglob("*.*"))
    (run.folder / "duty").write_text("1 0")
    run.train().finish()
    assert run.codes == {0: 0, 1: 0}
    assert all(any((run.folder / "out-1").rglob(each)) for each in files)
    assert not (run.folder / "out-0/checkpoint-12").exists()


def test_only_the_first_worker_saves_and_reports_and_an_old_trl_is_named(finished):
    run = finished("""
        import pickle, types, transformers
        class Own(transformers.Trainer):
            def compute_loss(self, model, inputs, **_):
                return toy.loss(model, inputs["labels"])
            def _save(self, *_, **__):
                toy.record(saved=True)
            def _move_model_to_device(self, *_):
                toy.record(moved_in_run=self._laconic.training)
        arguments = transformers.TrainingArguments(
            "out", max_steps=2, use_cpu=True, bf16_full_eval=True, save_strategy="no", report_to=[]
        )
        trainer = Own(toy.network(), arguments, lambda rows: {"labels": torch.tensor(rows)}, list(range(32)))
        arguments.report_to, arguments.use_vllm, trainer.model.peft_config = ["wandb"], True, {}
        sys.modules["trl"] = types.SimpleNamespace(__version__="1.9.0")
        laconic.prepare(trainer)
        toy.record(reports=[trainer.state.is_world_process_zero, pickle.loads(pickle.dumps(arguments)).report_to])
        trainer.train()
        trainer.save_model()
    """)
    assert run.values("reports") == [[[True, ["wandb"]]], [[False, []]]] and list(map(any, run.values("saved"))) == [
        True,
        False,
    ]
    assert [each[0] for each in run.values("moved_in_run")] == [False, False]
    assert "trl>=1.21" in run.warnings[0] and run.codes == {0: 0, 1: 0}


@pytest.mark.parametrize("text", [HUGGING_FACE, lightning()], ids=["hugging face", "lightning"])
def test_a_best_checkpoint_that_is_lost_with_all_disks_is_named(new_run, text):
    run = new_run(text).start().train(3).resume()
    for folder in [*(run.folder / "out-0").rglob("checkpoint*")]:
        shutil.rmtree(folder)
    run.train().finish()
    assert any("no other worker has the best checkpoint, of step 4" in each for each in run.warnings)


@pytest.mark.parametrize("how", [None, 0, "resume"])
def test_lightning_reduces_over_all_workers_and_each_loads_the_best_checkpoint(new_run, how):
    run = restarted(new_run(lightning()), how)
    assert run.codes == {0: 0, 1: 0}
    expected = {
        "train metric": 496,
        "train mean": 15.5,
        "train sum": 496,
        "train max": 31,
        "val metric": 15,
        "val mean": 2.5,
        "val sum": 15,
    }
    assert [{name: each[0][name] for name in expected} for each in run.values("metrics")] == [
        pytest.approx(expected)
    ] * 2
    first = run.values("validated")[1][0]
    assert run.values("best") == [[first]] * 2 and [each[-1] for each in run.values("validated")] == [first] * 2
    assert run.values("final") == [[lists(run.model)]] * 2 and first != lists(run.model)


def test_lightning_validates_and_ends_with_the_mean_of_the_workers_emas(finished):
    seen = (
        "type('Seen', (Callback,), {'on_train_batch_end': lambda *given: toy.record(seen=given[2].layers[-1].bias)})()"
    )
    run = finished(lightning(f"EMAWeightAveraging(decay=0.5), {seen}"))
    seen = np.mean(run.values("seen"), axis=0)
    emas = [seen[0]]
    for bias in seen[1:]:
        emas.append(0.5 * emas[-1] + 0.5 * bias)
    first, second = run.values("validated")
    assert first == second and np.array([each["layers.1.bias"] for each in first[:3]]) == pytest.approx(
        np.array(emas[3::4]), abs=1e-6
    )
    assert run.values("final") == [[lists(run.model)]] * 2 and lists(run.model) == first[2]


@pytest.mark.parametrize("network", ["nn.Sequential(nn.Identity(), nn.Linear(4, 3))", "toy.network()"])
def test_lightning_ends_with_one_stochastic_average(finished, network):
    """With batch norm a fourth epoch measures the statistics."""
    run = finished(lightning("StochasticWeightAveraging(0.1, swa_epoch_start=2)", network))
    assert run.values("final") == [[lists(run.model)]] * 2
    assert run.model["layers.1.bias"] == pytest.approx(
        np.mean([each["layers.1.bias"] for each in run.values("began")[0][1:3]], axis=0)
    )


@pytest.mark.parametrize("text", [HUGGING_FACE, lightning()], ids=["hugging_face", "lightning"])
@pytest.mark.parametrize("late", [True, False])
def test_a_late_or_live_trainer_goes_on_at_the_others_step(new_run, text, late):
    run = new_run(text)  # Worker 0 takes a round without steps at its first meeting.
    if late:
        run.start(0).train(3).start(1, returning=True)
    else:
        run.start().train(1).train(2, without=[1])
    run.prepare_return(1).train().finish()
    assert run.codes == {0: 0, 1: 0} and len(run.warnings) == (not late)
    assert [each["step"] for each in run.statuses[1] if each["steps"]] == [2] * (not late) + [6, 8, 10, 12]


def test_lightning_departs_although_it_stops_at_sigterm(new_run):
    hook = "lambda *given: toy.rank() and given[4] == 2 and os.kill(os.getpid(), 15)"
    note = "lambda *_: print('teardown begins', flush=True)"
    kill = f"type('Kill', (Callback,), dict(on_train_batch_start={hook}, on_exception={note}))()"
    run = new_run(lightning(kill)).start().train(4)
    assert run.departed == {1} and not any("left" in answers[1] for answers in run.answers)
    assert "teardown begins" not in run.output(1)  # That moves the model from its GPU.
    assert sum(each["steps"] for each in run.statuses[1]) == 3
    assert run.workers.pop(1).end() == 0 and "Traceback" not in run.output(1)
    assert run.train().finish().codes == {0: 0}


STOP = """
    class Stop(TrainerCallback):
        def on_save(self, args, state, control, **_):
            control.should_training_stop |= toy.rank() == {rank}
    trainer.add_callback(Stop)
    output, state ="""


@pytest.mark.parametrize(("rank", "delay"), [(0, 0), (1, 0), (1, -1)])
def test_all_end_with_one_best_model_if_one_worker_alone_stops_early(new_run, rank, delay):
    text = HUGGING_FACE.replace("import Trainer,", "import Trainer, TrainerCallback,").replace(
        "global_step - 4.0", "global_step - 12.0"
    )
    run = new_run(text.replace("\n    output, state =", STOP.format(rank=rank)), delay=delay).start()
    stops = []
    run._reply = lambda call, data, reply=run._reply: (
        stops.append(True) or b"" if call["ask"] == "stop" else reply(call, data)
    )
    for _ in range(20):
        run.train(1, stop=bool(stops))
    run.finish()
    assert len(run.values("loss")[rank]) == 4 < len(run.values("loss")[1 - rank]) < 12
    assert run.values("final") == [[lists(run.model)]] * 2 and not run.warnings


STREAM = """
    from transformers import Trainer, TrainingArguments
    class Rows(torch.utils.data.IterableDataset):
        def __iter__(self):
            return ({"labels": torch.tensor([row] + [LABEL] * 3)} for row in range(8))
    class Model(nn.Linear):
        def forward(self, labels, **_):
            toy.record(row=labels[0, 0])
            return {"loss": (self.weight - labels[0, 0]).square().sum()}
    arguments = TrainingArguments(
        f"out-{toy.rank()}", max_steps=24, per_device_train_batch_size=1,
        average_tokens_across_devices=True, optim="sgd",
        max_grad_norm=0, save_strategy="no", use_cpu=True
    )
    laconic.prepare(Trainer(Model(1, 1), arguments, train_dataset=Rows())).train()
"""


@pytest.mark.parametrize("rounds", [3, 4])
def test_hugging_face_continues_a_stream_in_a_later_pass(new_run, rounds):
    """After four rounds the second pass is just over."""
    run = new_run(STREAM.replace("LABEL", "0")).start().train(rounds).resume().train().finish()
    assert run.values("row") == [[0, 2, 4, 6] * 6, [1, 3, 5, 7] * 6] and not run.warnings


def test_hugging_face_takes_an_epochs_short_last_step_after_a_restart(new_run):
    text = STREAM.replace("LABEL", "0").replace("max_steps=24", "num_train_epochs=2, gradient_accumulation_steps=2")
    text = text.replace("Rows())).train()", "[{'labels': torch.tensor([row])} for row in range(18)])).train()")
    calm, run = new_run(text).start().train().finish(), new_run(text).start().train(1).resume().train().finish()
    assert [len(each) for each in run.values("row")] == [18, 18] and lists(run.model) == lists(calm.model)


def test_lightning_obeys_the_experiments_stop_before_its_min_steps(new_run):
    run = new_run(lightning().replace("max_epochs=3", "max_epochs=-1, min_steps=100")).start().train(3).finish()
    assert run.codes == {0: 0, 1: 0}


def test_one_workers_empty_pass_does_not_end_the_others_training(finished):
    text = STREAM.replace("LABEL", "0").replace(
        "for row in range(8))", "for row in (once if toy.rank() else range(8)))"
    )
    text = text.replace("use_cpu=True", "use_cpu=True, accelerator_config={'dispatch_batches': False}")
    run = finished(text.replace("    class Rows", "    once = iter(range(6))\n    class Rows"), split="own")
    assert run.codes == {0: 0, 1: 0} and [len(each) for each in run.values("row")] == [24, 6]
    assert run.early == ["the trainer's data had no further batch at step 6 of 24"]


def test_the_rebalanced_batches_of_a_step_stay_with_one_worker():
    from transformers.trainer_pt_utils import BatchRebalanceSampler

    sampler = BatchRebalanceSampler(
        list(range(1, 41)), effective_batch_size=8, dp_size=1, grad_accum=2, drop_last=False
    )
    loader, alone = DataLoader(range(40), batch_sampler=sampler, collate_fn=list), list(sampler)
    shards = [shard_of(loader, Sharing(worker, 2, "shuffled", None, 1)) for worker in range(2)]
    assert [list(each.batches((1,))) for each in shards] == [
        [alone[at] for at in own] for own in ([0, 1, 4, 5, 8, 9], [2, 3, 6, 7, 0, 1])
    ]
    assert [each.count() for each in shards] == [6, 6]


def own_pace(text, arguments):
    text = (
        text.replace('eval_strategy="epoch",', arguments)
        .replace('save_strategy="epoch",', "")
        .replace("toy.record(loss=loss)", "toy.record(loss=loss, rows=labels)")
    )
    text = text.replace("list(range(4))))", 'list(range(4))), pace="own")').replace("range(32)", "range(36)")
    return text + (
        "    toy.record(history=[[each['step'], name] for each in state.log_history for name in each if "
        "name.endswith('loss')])\n"
    )


BY_STEPS = 'eval_strategy="steps", eval_steps=4, save_steps=4, gradient_accumulation_steps=2,'


@pytest.mark.parametrize(
    ("arguments", "settings", "evaluations"),
    [
        (BY_STEPS, {"workers": 3}, [4, 8, 12, 15]),
        (BY_STEPS, {"delay": -1}, [4, 8, 12, 15]),
        ("eval_strategy=\"epoch\", save_strategy='epoch',", {"delay": -1}, [9, 18, 27]),
    ],
)
def test_hugging_face_at_its_own_pace_evaluates_at_the_runs_steps_and_ends_with_the_best_model(
    finished, arguments, settings, evaluations
):
    run = finished(own_pace(HUGGING_FACE, arguments), **settings)
    best, workers = lists(load_file(run.folder / f"out-0/checkpoint-{evaluations[0]}/model.safetensors")), run.count
    assert run.values("final") == [[best]] * workers and lists(run.model) == best and not run.warnings and not run.early
    assert sorted(row for own in run.values("rows") for rows in own for row in rows) == sorted([*range(36)] * 3)
    assert (
        run.values("history")
        == [[[*([step, "eval_loss"] for step in evaluations), [evaluations[-1], "train_loss"]]]] * workers
    )
    assert [each[0][1] for each in run.values("totals")] == [sum(map(sum, run.values("tokens")))] * workers


@pytest.mark.parametrize("rounds", [1, 2])
def test_hugging_face_at_its_own_pace_continues_a_stream(new_run, rounds):
    text = (
        STREAM.replace("LABEL", "0")
        .replace("Rows())).train()", 'Rows()), pace="own").train()')
        .replace("max_steps=24", "max_steps=21")
    )
    run = new_run(text).start().train(rounds).resume().train().finish()
    assert (
        run.values("row") == [[0, 2, 4, 6, 1, 3, 5, 7, 0, 2, 4], [1, 3, 5, 7, 0, 2, 4, 6, 1, 3]]
        and not run.warnings
        and not run.early
    )


PERIODIC = """
    from transformers import Trainer, TrainerCallback, TrainingArguments
    class Model(nn.Linear):
        def forward(self, labels):
            toy.record(rows=labels, rate=trainer.optimizer.param_groups[0]["lr"])
            return {"loss": self.weight.sum() + (torch.inf if 3 in labels else 0)}
    class Periodic(TrainerCallback):
        def on_step_end(self, args, state, control, **_):
            step = state.global_step
            if step % 5 == 0:
                toy.record(event=step)
    arguments = TrainingArguments(
        f"out-{toy.rank()}",
        max_steps=12,
        per_device_train_batch_size=1,
        learning_rate=1,
        save_strategy="no",
        use_cpu=True,
    )
    trainer = Trainer(
        Model(2, 2), arguments, lambda rows: {"labels": torch.tensor(rows)}, list(range(30)), callbacks=[Periodic]
    )
    toy.record(loss=laconic.prepare(trainer, pace="own").train().training_loss)
"""


def test_hugging_face_at_its_own_pace_trains_longer_within_an_epoch_and_calls_a_periodic_callback_in_every_worker(
    new_run,
):
    run = new_run(PERIODIC).start().train()
    run.request("keep", last=len(run.rounds))
    run.finish().rounds[-1].update({rank: run.rounds[-1].get(rank, []) + run.last[rank] for rank in run.last})
    run.script.write_text(run.script.read_text().replace("max_steps=12", "max_steps=30"))
    run.start(returning=True).train().finish()
    assert sorted(row for own in run.values("rows") for (row,) in own) == [*range(30)]
    assert run.values("event") == [[5, 10, 15, 20, 25, 30]] * 2 and np.isfinite(run.values("loss")).all()
    assert run.values("rate")[1][6:] == pytest.approx([1 - step / 30 for step in range(13, 30, 2)])


@pytest.mark.parametrize("processes", [0, 1])
@pytest.mark.parametrize(("length", "steps"), [("max_steps=12", 12), ("num_train_epochs=1", 30)])
def test_hugging_face_trains_the_batches_that_it_gets_after_the_last_one(new_run, length, steps, processes):
    text = PERIODIC.replace("max_steps=12", f"{length}, dataloader_num_workers={processes}")
    dealer = ListDealer(range(7), [*range(9, steps), 7, 8])
    run = new_run(text, delay=-1, dealer=dealer).start().train().finish()
    assert sorted(dealer.done) == [*range(steps)] and [len(own) for own in run.values("rows")] == [7, steps - 7]
    assert run.values("event") == [[*range(5, steps + 1, 5)]] * 2 and not run.early


def test_a_hugging_face_worker_trains_more_than_an_epochs_steps_if_batches_come_back(new_run):
    dealer = ListDealer([], [*range(29), 7, 8, 29])
    run = new_run(PERIODIC.replace("max_steps=12", "num_train_epochs=1"), delay=-1, dealer=dealer)
    assert [len(own) for own in run.start().train().finish().values("rows")] == [0, 32]


def test_scale_lr_trains_as_a_trainer_with_that_multiple_of_the_rate(new_run):
    scaled = HUGGING_FACE.replace("list(range(4))))", "list(range(4))), scale_lr=True)")
    doubled = HUGGING_FACE.replace("learning_rate=0.05", "learning_rate=0.1")
    finals = [new_run(each).start().train(effective=4).finish().values("final") for each in (scaled, doubled)]
    assert finals[0] == finals[1] != [[], []]


def test_workers_take_turns_although_nfs_locks_no_file_that_is_only_read(monkeypatch, tmp_path):
    flock = fcntl.flock

    def as_on_nfs(file, how):
        if fcntl.fcntl(file, fcntl.F_GETFL) & os.O_ACCMODE == os.O_RDONLY:
            raise OSError(errno.EBADF, "Bad file descriptor")
        flock(file, how)

    monkeypatch.setattr(fcntl, "flock", as_on_nfs)
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    with in_turn():
        (lock,) = tmp_path.iterdir()
        with lock.open() as other, pytest.raises(BlockingIOError):
            flock(other, fcntl.LOCK_EX | fcntl.LOCK_NB)
    with lock.open() as other:
        flock(other, fcntl.LOCK_EX | fcntl.LOCK_NB)


@pytest.mark.slow
def test_lightning_does_not_take_a_task_of_slurm_for_its_rank(finished):
    text = f"""{COLD}
os.environ["SLURM_PROCID"] = "2"
from lightning.fabric.utilities import rank_zero_only
rank_zero_only(toy.record)(task=os.environ["SLURM_PROCID"])
model = toy.network()
optimizer = torch.optim.SGD(model.parameters(), 0.1)
with laconic.sync(model, optimizer) as run:
    toy.train(model, optimizer, run.shard(range(4)))
"""
    assert finished(text, workers=1).values("task") == [["2"]]
