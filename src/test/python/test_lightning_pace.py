"""Compares Lightning at `pace="own"` with the same script alone, and tests it with `data="own"`."""

import csv
import json
from itertools import chain

import pytest
from dealer import Rota, SiteDealer
from standin import train_until

SCRIPT = """
    import lightning, laconic._rounds.rounds
    from lightning.pytorch.callbacks import *
    from torch.optim.lr_scheduler import *
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    class Stream(IterableDataset):
        def __iter__(self):
            return iter(range(23))
    class Periodic(Callback):
        def on_train_batch_end(self, trainer, *_):
            if trainer.global_step % 6 == 0 and not trainer.fit_loop._should_accumulate():
                toy.record(event=trainer.global_step)
    class Model(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.layers, self.automatic_optimization = toy.network(), {automatic}
        def training_step(self, rows):
            toy.record(
                batch=[
                    self.current_epoch,
                    int(rows),
                    self.global_step,
                    round(trainer.optimizers[0].param_groups[0]["lr"], 9),
                ]
            )
            self.log("own", rows.float().mean(), on_epoch=True, on_step=False)
            self.log("synced", rows.float().mean(), on_epoch=True, on_step=False, sync_dist=True)
            if self.automatic_optimization:
                return toy.loss(self.layers, rows)
            for each in self.optimizers():
                each.zero_grad()
                self.manual_backward(toy.loss(self.layers, rows))
                each.step()
        def validation_step(self, rows):
            self.log("val_loss", float({loss}))
            toy.record(
                validated=[self.current_epoch, self.global_step],
                weights=[each.sum().item() for each in self.parameters()],
            )
        def configure_optimizers(self):
            optimizer = torch.optim.SGD(self.parameters(), 0.1)
            return {optimizers}
    callbacks = [ModelCheckpoint("saved", every_n_train_steps=5, save_top_k=-1), Periodic(), {callbacks}]
    trainer = lightning.Trainer(accelerator="cpu", num_sanity_val_steps=0, logger=False,
    callbacks=callbacks, {arguments})
    laconic.prepare(trainer, {keyword}="own").fit(Model(), DataLoader({rows}), DataLoader({held}, 6))
    toy.record(end=[trainer.current_epoch, trainer.global_step], monitored=trainer.callback_metrics.get("val_loss"))
"""

USUAL = {
    "arguments": "max_epochs=3, accumulate_grad_batches=2, val_check_interval=7",
    "optimizers": (
        "[optimizer], [dict(scheduler=OneCycleLR(optimizer, 0.1, trainer.estimated_stepping_batches), interval='step')]"
    ),
    "automatic": True,
    "callbacks": "",
    "keyword": "pace",
    "loss": "self.current_epoch",
    "rows": "range(23)",
    "held": "range(6)",
}
BY_EPOCHS = "[optimizer], [StepLR(optimizer, 1, 0.5)]"
PLATEAU = "[optimizer], [dict(scheduler=ReduceLROnPlateau(optimizer, patience=0), monitor='{}')]"

VARIANTS = {
    "usual": {},
    "stream": {"rows": "Stream()", "optimizers": BY_EPOCHS, "arguments": "max_epochs=3, accumulate_grad_batches=2"},
    "steps": {"arguments": "max_steps=31, val_check_interval=10, check_val_every_n_epoch=None"},
    "limited": {
        "arguments": "max_epochs=3, accumulate_grad_batches=3, limit_train_batches=16",
        "optimizers": BY_EPOCHS,
    },
    "early stop": {"callbacks": "EarlyStopping('val_loss', patience=2)"},
    "plateau": {"arguments": "max_epochs=4", "optimizers": PLATEAU.format("own")},
    "no batch": {"arguments": "max_epochs=4", "optimizers": PLATEAU.format("own"), "rows": "range(1)"},
    "manual": {
        "arguments": "max_steps=60",
        "automatic": False,
        "optimizers": "optimizer, torch.optim.Adam(self.parameters())",
    },
    "growing": {
        "arguments": "max_epochs=3",
        "callbacks": "GradientAccumulationScheduler({1: 3})",
        "optimizers": BY_EPOCHS,
    },
}


def text(**changes):
    return SCRIPT.format(**{**USUAL, **changes})


def alone(new_run, script):
    """Returns the values of a field, and the names of the checkpoints."""
    run = new_run(script)
    assert run.forks.wait(run.forks.start(run.script, run.folder / "output-0", {})) == 0
    records = [json.loads(line) for file in run.folder.glob("records-*") for line in file.read_text().splitlines()]
    return lambda field: [each[field] for each in records if field in each], saved(run)


def saved(run):
    return sorted(each.name for each in run.folder.glob("saved/*"))


def slow(*values):
    return pytest.param(*values, marks=pytest.mark.slow)


@pytest.mark.parametrize(
    ("variant", "delay"),
    [("usual", -1), slow("stream", 0), slow("no batch", 0), *(slow(each, -1) for each in [*VARIANTS][1:])],
)
def test_rows_rates_validations_and_checkpoints_are_those_of_one_gpu(new_run, variant, delay):
    script = text(**VARIANTS[variant])
    (values, files), run = alone(new_run, script), new_run(script, delay=delay)
    run.dealer, run.speeds = Rota([3, 1]), [3, 1] if delay else [1, 1]
    run.start().train().finish()
    assert run.codes == {0: 0, 1: 0} and not run.warnings and saved(run) == files
    batches = sorted(chain(*run.values("batch")))
    # That stop comes within an accumulation.
    assert batches[: -1 if variant == "early stop" else None] == values("batch")
    assert all(run.values(field) == [values(field)] * 2 for field in ("validated", "event", "end"))
    assert run.values("weights")[0] == run.values("weights")[1]


@pytest.mark.parametrize(
    ("how", "rounds"), [("kill", 4), *(slow("kill", each) for each in (2, 5)), *(slow("stop", each) for each in (3, 5))]
)
def test_a_restart_keeps_the_rates_and_the_last_step(new_run, how, rounds):
    script = text(arguments="max_epochs=4, accumulate_grad_batches=3", optimizers=PLATEAU.format("val_loss"))
    run = new_run(script).start().train(rounds)
    if how == "stop":
        run.resume()
    else:
        run.kill(1)
        run.start(1, returning=True).prepare_return(1)
    run.train().finish()
    assert run.codes == {0: 0, 1: 0} and run.values("end") == [[[4, 32]]] * 2
    batches = sorted(chain(*run.values("batch")))
    assert {(epoch, rate) for epoch, *_, rate in batches} == {(0, 0.1), (1, 0.1), (2, 0.01), (3, 0.001)}
    assert how == "kill" or [each[:2] for each in batches] == [[epoch, row] for epoch in range(4) for row in range(23)]


def test_a_worker_that_returns_between_two_epochs_has_the_rate_of_each_step(new_run):
    optimizers = "[optimizer], [dict(scheduler=LinearLR(optimizer, 1, 0, 100), interval='step')]"
    run = new_run(text(arguments="max_epochs=6, accumulate_grad_batches=2", optimizers=optimizers)).start().train(2)
    run.kill(1)
    run.train(3).start(1, returning=True).prepare_return(1)
    run.train().finish()
    assert run.codes == {0: 0, 1: 0} and run.values("batch")[1][-1][0] == 5
    assert all(rate == pytest.approx(0.1 * (1 - step / 100)) for *_, step, rate in chain(*run.values("batch")))


@pytest.mark.parametrize(("away", "interval", "delay"), [(1, 22, 0), (2, 22, 0), slow(4, 22, 0), slow(1, 23, 1)])
def test_a_worker_that_returns_at_a_validation_validates_the_common_model(new_run, away, interval, delay):
    """The peer is just before the meeting, in its first round, in its last round, or has come to the meeting after its
    last report."""
    script = text(arguments=f"max_epochs=2, accumulate_grad_batches=2, val_check_interval={interval}").replace(
        "train_steps=5", "train_steps=20"
    )
    run = new_run(script, fragments=4, delay=delay).start().train(1)
    run.kill(1)
    run.train(away).start(1, returning=True).prepare_return(1)
    run.train().finish()
    assert run.codes == {0: 0, 1: 0}
    assert run.values("weights")[1] == run.values("weights")[0]


@pytest.mark.parametrize("delay", [-1, slow(0)])
def test_the_sites_have_one_schedule_and_decide_by_all_rows(new_run, delay):
    """Alone, each site would stop after another epoch than the fourth."""
    script = text(
        keyword="data",
        rows="[range(23), range(23, 30)][toy.rank()]",
        held="range([6, 2][toy.rank()])",
        loss="[[1, 2, 4, 8], [9, 4, 1, 12]][toy.rank()][self.current_epoch]",
        callbacks="EarlyStopping('val_loss', patience=2)",
        arguments="max_epochs=6, accumulate_grad_batches=2",
        optimizers=(
            "[optimizer], [dict(scheduler=LinearLR(optimizer, 1, 0, trainer.estimated_stepping_batches), "
            "interval='step')]"
        ),
    )
    run = new_run(script, delay=delay, dealer=SiteDealer())
    run.dealer.accumulation = 2
    run.start().train().finish()
    assert run.values("end") == [[[4, 64]]] * 2 and run.values("monitored") == [[9]] * 2 and not run.warnings
    batches = sorted(chain(*run.values("batch")))
    assert [each[:2] for each in batches] == [[epoch, row] for epoch in range(4) for row in range(30)]
    assert all(rate == pytest.approx(0.1 * (1 - step / 96), abs=0.005) for *_, step, rate in batches)
    assert run.sites[1]["score"] == {"loss": 12}


def test_a_nan_and_an_absent_site_neither_stop_the_trainer_nor_cut_its_rate(new_run):
    """The second site has a NaN in the second epoch, and misses the third. The first one's loss is then lowest."""
    script = text(
        keyword="data",
        rows="[range(6), range(6, 12)][toy.rank()]",
        held="range([6, 2][toy.rank()])",
        loss="[[4, 3, 0, 2, 1], [8, 'nan', 0, 6, 5]][toy.rank()][self.current_epoch]), sync_dist=(True",
        callbacks="EarlyStopping('val_loss', patience=1), best := ModelCheckpoint('best', monitor='val_loss')",
        arguments="max_epochs=5",
        optimizers=PLATEAU.format("val_loss"),
    )
    run = new_run(script + "    toy.record(best=best.best_model_score)").start()
    train_until(run, "validated", 2).train(1).kill(1)
    train_until(run, "validated", 3).train(1).start(1, returning=True).prepare_return(1).train().finish()
    assert run.values("end") == [[[5, 60]]] * 2 and run.values("best") == [[2]] * 2
    assert {rate for *_, rate in chain(*run.values("batch"))} == {0.1}
    assert [run.sites[site]["score"] for site in range(2)] == [{"loss": 1}, {"loss": 5}]


SCORES = """
    import lightning, torchmetrics
    class Model(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.layers, self.loss, self.other = toy.network(), torchmetrics.MeanMetric(), torchmetrics.MeanMetric()
        def training_step(self, rows):
            return toy.loss(self.layers, rows)
        def validation_step(self, rows):
            self.loss(rows), self.other(rows)
            self.log("val_loss", self.loss)
            self.log("synced", rows.float().mean() + 1, sync_dist=True)
            self.log("plain", rows.float().mean() + 2)
            self.log("largest", rows.float().max(), reduce_fx="max")
        def on_validation_epoch_end(self):
            self.log("pooled by hand", self.other.compute())
        def configure_optimizers(self):
            return torch.optim.SGD(self.parameters(), 0.1)
    trainer = lightning.Trainer(
        accelerator="cpu", logger=False, enable_checkpointing=False, max_epochs=1, num_sanity_val_steps=0
    )
    held = DataLoader([range(3), range(9, 10)][toy.rank()], 2)
    laconic.prepare(trainer, data="own").fit(Model(), DataLoader(range(4)), held)
    toy.record(pooled=trainer.callback_metrics["val_loss"])
"""


def test_the_table_of_sites_has_each_sites_own_figures(finished):
    run = finished(SCORES)
    assert run.values("pooled") == [[3]] * 2
    assert [run.sites[site]["score"] for site in range(2)] == [
        {"loss": own, "synced": own + 1, "plain": own + 2} for own in (1, 9)
    ]


DETECTION = """
    import lightning, torchmetrics
    class Boxes(torchmetrics.Metric):
        def __init__(self):
            super().__init__()
            self.add_state("boxes", [], None)
            self.add_state("labels", [], None)
        def update(self, row):
            self.boxes.append(row.float().expand(4))
            self.labels.append(-row)
        def compute(self):
            return [[box[0], label[0]] for box, label in zip(self.boxes, self.labels)]
    class Model(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.layers, self.metric = toy.network(), Boxes()
        def training_step(self, rows):
            self.metric.update(rows)
            return toy.loss(self.layers, rows)
        def on_train_epoch_end(self):
            toy.record(images=self.metric.compute())
        def configure_optimizers(self):
            return torch.optim.SGD(self.parameters(), 0.1)
    trainer = lightning.Trainer(accelerator="cpu", logger=False, enable_checkpointing=False, max_epochs=1)
    laconic.prepare(trainer, pace="own").fit(Model(), DataLoader(range(7)))
"""


def test_a_metric_with_a_tensor_for_each_image_spans_workers_with_unequal_shares(finished):
    first, second = finished(DETECTION).values("images")
    assert first == second and sorted(first[0]) == [[row, -row] for row in range(7)]


@pytest.mark.slow
def test_the_logger_and_an_ema_count_the_steps_of_all_workers(finished):
    script = text(
        arguments="max_steps=22, log_every_n_steps=4", callbacks="LearningRateMonitor(), ema := EMAWeightAveraging()"
    )
    script = script.replace("logger=False", "logger=lightning.pytorch.loggers.CSVLogger('.', 'logs', 0)")
    run = finished(script + "    toy.record(updates=ema._average_model.n_averaged)")
    logged = csv.DictReader((run.folder / "logs/version_0/metrics.csv").read_text().splitlines())
    assert [int(each["step"]) for each in logged if each["lr-SGD"]] == [3, 7, 11, 15, 19] and run.values("updates") == [
        [22]
    ] * 2


@pytest.mark.slow
def test_groups_count_the_steps_of_one_group(finished):
    run = finished(
        text(rows="range(46)", arguments=f"devices=2, {USUAL['arguments']}"),
        processes=2,
        forks_followers=True,
        delay=-1,
    )
    assert (
        run.codes == {0: 0, 1: 0} and run.values("end") == [[[3, 36]]] * 2 and len([*chain(*run.values("batch"))]) == 69
    )


@pytest.mark.slow
def test_one_workers_stop_ends_all(finished):
    stop = (
        "LambdaCallback(on_before_backward=lambda trainer, *_: toy.rank() and trainer.global_step > 12 and "
        "setattr(trainer, 'should_stop', True))"
    )
    run = finished(text(callbacks=stop))
    assert run.codes == {0: 0, 1: 0} and all(13 < step < 24 for ((_, step),) in run.values("end"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("script", "why"),
    [
        (text(callbacks="StochasticWeightAveraging(0.1)"), "would change the accumulation"),
        (text().replace("DataLoader(range(23))", "[DataLoader(range(23))] * 2"), "one training loader"),
    ],
    ids=["swa", "loaders"],
)
def test_what_cannot_be_dealt_is_refused(finished, script, why):
    assert why in finished(script).errors[0]["error"]


MANUAL = """
    import lightning
    class Stream(IterableDataset):
        def __iter__(self):
            return iter(range(10))
    class Model(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.layers, self.automatic_optimization = toy.network(), False
        def training_step(self, rows, batch_idx):
            toy.record(rates=[self.global_step // 3, *(each.param_groups[0]["lr"] for each in trainer.optimizers)])
            for each in self.optimizers():
                each.zero_grad()
                self.manual_backward(toy.loss(self.layers, rows))
                each.step()
            by_epoch, by_two_epochs, by_four_batches = self.lr_schedulers()
            if {is_last}:
                by_epoch.step()
            if self.trainer.is_last_batch and (self.trainer.current_epoch + 1) % 2 == 0:
                by_two_epochs.step()
            if (batch_idx + 1) % 4 == 0:
                by_four_batches.step()
        def configure_optimizers(self):
            optimizers = [torch.optim.SGD(self.parameters(), rate) for rate in (0.01, 0.01, 0.01)]
            return optimizers, [torch.optim.lr_scheduler.StepLR(each, 1, 0.5) for each in optimizers]
    trainer = lightning.Trainer(accelerator="cpu", logger=False, enable_checkpointing=False, max_epochs=3)
    laconic.prepare(trainer, {keyword}="own").fit(Model(), DataLoader({rows}))
"""

RATES_ALONE = [
    [10 * epoch + batch, 0.01 / 2**epoch, 0.01 / 2 ** (epoch // 2), 0.01 / 2 ** (2 * epoch + batch // 4)]
    for epoch in range(3)
    for batch in range(10)
]


def manual(keyword="pace", rows="range(10)", is_last="self.trainer.is_last_batch"):
    return MANUAL.format(keyword=keyword, rows=rows, is_last=is_last)


def rates(run):
    assert run.codes == {0: 0, 1: 0}
    return sorted(chain(*run.values("rates")))


@pytest.mark.parametrize("rows", ["range(10)", pytest.param("Stream()", marks=pytest.mark.slow)])
def test_manual_schedules_have_the_rates_of_the_script_alone(finished, rows):
    run = finished(manual(rows=rows))
    assert rates(run) == RATES_ALONE and not run.warnings


@pytest.mark.slow
def test_manual_schedules_of_sites_have_the_rates_of_their_pooled_rows(new_run):
    run = new_run(manual("data", "[range(7), range(7, 10)][toy.rank()]"), dealer=SiteDealer())
    run.start().train().finish()
    assert rates(run) == RATES_ALONE and not run.warnings


@pytest.mark.slow
def test_a_restart_keeps_the_manual_schedules(new_run):
    run = new_run(manual()).start().train(4)
    run.resume().train().finish()
    assert rates(run) == RATES_ALONE


@pytest.mark.slow
def test_a_manual_schedule_that_depends_on_the_batch_is_refused(finished):
    run = finished(manual(is_last="int(rows) == 9"))
    assert any("step it in on_train_epoch_end" in each["error"] for each in run.errors.values())


def test_a_manual_schedule_whose_call_no_worker_reaches_gets_a_warning(finished):
    script = "    counter = iter(range(30))" + manual(is_last="next(counter) == 20")
    run = finished(script.partition("            if self.trainer.is_last")[0] + script.partition("batches.step()\n")[2])
    assert run.codes == {0: 0, 1: 0} and run.warnings[0].startswith("The script has stepped StepLR in none of a")
