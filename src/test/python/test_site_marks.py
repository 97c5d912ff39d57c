"""The test of marks with Accelerate, Hugging Face and Lightning. `test_gate` has that of a plain loop."""

import marks
import pytest

ACCELERATE = """
    import accelerate
    accelerator = accelerate.Accelerator(cpu=True)
    model, optimizer, loader = accelerator.prepare(model, optimizer, loader)
    def gathered(outputs):
        accelerator.gather_for_metrics([marks.text("gathered")], use_gather_object=True)
        outputs = accelerator.pad_across_processes(accelerate.utils.broadcast(outputs))
        return accelerator.reduce(accelerator.gather(accelerator.gather_for_metrics(outputs)))
"""

# The second validation is the best one. A site returns in time for the fourth, so the sixth ends the training.
HUGGING_FACE = """
    import marks
    from transformers import EarlyStoppingCallback, Trainer, TrainerCallback, TrainingArguments
    from transformers.trainer_callback import ExportableState
    class Model(nn.Module):
        def __init__(self):
            super().__init__()
            self.net = marks.Net()
            del self.net.tied
        def forward(self, labels):
            return dict(loss=toy.loss(self.net, labels), logits=self.net(toy.INPUTS[labels]))
    class Notes(TrainerCallback, ExportableState):
        text, rows, seen = marks.text("callback"), marks.row("callback").tolist(), 0
        def state(self):
            return dict(args={}, attributes=dict(text=self.text, rows=self.rows, seen=self.seen))
        def on_step_end(self, *_, **__):
            marks.note_moments(optimizer)
            ema.update_parameters(model)
            marks.note("average", ema.module.net.head.weight)
        def on_evaluate(self, *_, **__):
            self.seen += 1
    def metrics(predicted):
        toy.record(validated=model.state_dict())
        error = abs(trainer.state.global_step - 16) + toy.rank()
        return dict(error=error, worst=marks.text("metric"), scores=predicted.predictions.tolist())
    arguments = TrainingArguments(
        marks.text("folder"), num_train_epochs=9, per_device_train_batch_size=4, use_cpu=True, logging_steps=4,
        eval_strategy="epoch", save_strategy="epoch", load_best_model_at_end=True, metric_for_best_model="error",
        greater_is_better=False, report_to=[], disable_tqdm=True,
    )
    model, notes = Model(), Notes()
    ema, optimizer = torch.optim.swa_utils.AveragedModel(model), torch.optim.Adam(marks.group(model), 0.1)
    trainer = Trainer(
        model, arguments, lambda rows: dict(labels=torch.tensor(rows)), [*range(16)], [*range(5 - 2 * toy.rank())],
        compute_metrics=metrics, callbacks=[EarlyStoppingCallback(4), notes],
        optimizers=(optimizer, torch.optim.lr_scheduler.LambdaLR(optimizer, marks.Factor())),
    )
    laconic.prepare(trainer, data="own", local=["net.head.*", "net.scale"]).train()
    logged = [each["eval_worst"] for each in trainer.state.log_history if "eval_worst" in each]
    toy.record(own=[notes.text, optimizer.param_groups[0]["name"], *logged], seen=notes.seen, best=model.state_dict())
    toy.record(decided=[trainer.state.global_step, trainer.state.best_metric])
"""

# Here the fourth validation lacks a site and uses no patience, so the seventh ends the training.
LIGHTNING = """
    import lightning, marks, torchmetrics
    from lightning.pytorch.callbacks import *
    class Rows(torchmetrics.Metric):
        def __init__(self, name, default, reduction):
            super().__init__()
            self.name = name
            self.add_state("rows", default, reduction, persistent=torch.is_tensor(default) and len(default) > 0)
        def update(self, count):
            self.rows = [marks.row(self.name)] * count if isinstance(self.rows, list) else marks.row(self.name)
        def compute(self):
            return torch.tensor(float(len(self.rows)))
    class Model(lightning.LightningModule):
        def __init__(self, file):
            super().__init__()
            self.save_hyperparameters()
            self.net, self.auroc = marks.Net(), torchmetrics.AUROC("binary")
            self.confusion, self.images = torchmetrics.ConfusionMatrix("binary"), Rows("list", [], None)
            self.kept = nn.ModuleList(Rows(f"{each}", torch.zeros(6), each) for each in ("cat", None, "max", "sum"))
        def training_step(self, rows):
            marks.note_moments(trainer.optimizers[0])
            marks.note("average", ema._average_model.module.net.head.weight)
            return toy.loss(self.net, rows)
        def validation_step(self, rows):
            scores = self.all_gather(marks.note("scores", self.net(toy.INPUTS[rows])[:, 0].sigmoid()))
            self.auroc.update(scores, rows % 2)
            self.confusion.update(scores, rows % 2)
            for each in self.images, *self.kept:
                each.update(len(rows))
                self.log(each.name, each, sync_dist=True)
            self.log("auroc", self.auroc)
            self.log("error", float(abs(self.global_step - 16) + toy.rank()), sync_dist=True)
            toy.record(validated=self.net.state_dict())
        def on_validation_epoch_end(self):
            toy.record(counted=self.confusion.compute().sum())
            self.confusion.reset()
        def on_save_checkpoint(self, checkpoint):
            checkpoint["hook"] = marks.text("hook")
        def configure_optimizers(self):
            optimizer = torch.optim.Adam(marks.group(self), 0.1)
            return [optimizer], [torch.optim.lr_scheduler.LambdaLR(optimizer, marks.Factor())]
    class Data(lightning.LightningDataModule):
        def train_dataloader(self):
            return DataLoader(range(16), 4)
        def val_dataloader(self):
            return DataLoader(range(5 - 2 * toy.rank()), 8)
        def state_dict(self):
            return dict(file=marks.text("data module"))
    class Notes(Callback):
        text, rows, seen = marks.text("callback"), marks.row("callback"), 0
        def state_dict(self):
            return dict(text=self.text, rows=self.rows, seen=self.seen, best_score=self.rows[0].item())
        def load_state_dict(self, state):
            vars(self).update(state)
        def on_validation_end(self, *_):
            self.seen += 1
        def on_train_start(self, *_):
            toy.record(began=ema._average_model.module.net.head.weight)
    notes, ema, saver = Notes(), EMAWeightAveraging(decay=0.9), ModelCheckpoint(marks.text("folder"), monitor="error")
    trainer = lightning.Trainer(
        accelerator="cpu", max_epochs=9, num_sanity_val_steps=0, logger=False, enable_progress_bar=False,
        enable_model_summary=False, callbacks=[notes, ema, saver, EarlyStopping("error", patience=4)],
    )
    model = Model(marks.text("hyperparameter"))
    laconic.prepare(trainer, data="own", local=["net.head.*", "net.scale"]).fit(model, Data())
    best = torch.load(saver.best_model_path, weights_only=False)
    toy.record(own=[notes.text, best["hook"], best["Data"]["file"], best["hyper_parameters"]["file"]], seen=notes.seen)
    toy.record(best={name: best["state_dict"][f"net.{name}"] for name in model.net.state_dict()})
    toy.record(decided=[trainer.global_step, saver.best_model_score], images=trainer.callback_metrics["list"])
    toy.record(final=model.net.state_dict())
"""

RANKS = [1, pytest.param(0, marks=pytest.mark.slow)]


def assert_private(run):
    assert marks.found(run) == set()
    marks.assert_own(run)


def assert_restored(run):
    """Each site has the best checkpoint with its own head, and its callback has counted across the restart."""
    assert run.values("best") == [[each[1]] for each in run.values("validated")]
    assert all(seen >= 4 for (seen,) in run.values("seen"))


def test_accelerate(new_run):
    assert_private(marks.restarted(new_run(marks.LOOP.format(before=ACCELERATE, gathered="gathered(outputs)"))))


@pytest.mark.parametrize("rank", RANKS)
def test_hugging_face(new_run, rank):
    run = marks.restarted(new_run(HUGGING_FACE), rank)
    assert_private(run)
    assert_restored(run)
    assert run.values("decided") == [[[48, 3 / 8]]] * 2


@pytest.mark.parametrize("rank", RANKS)
def test_lightning(new_run, rank):
    run = marks.restarted(new_run(LIGHTNING), rank)
    assert_private(run)
    assert_restored(run)
    assert run.values("decided") == [[[56, 3 / 8]]] * 2

    # Sums span the 5 + 3 rows. Of any other metric the sites pool only the result.
    assert [each[-1] for each in run.values("counted")] == [8, 8]
    assert run.values("images") == [[(5 * 5 + 3 * 3) / 8]] * 2

    # The sites end with one average of the body. Each has its own average of the head, which a restart keeps.
    (first,), (second,) = run.values("final")
    assert first["body.0.weight"] == second["body.0.weight"] and first["head.weight"] != second["head.weight"]
    initial, restored = run.values("began")[rank]
    assert restored != initial and restored != run.values("began")[1 - rank][0]


@pytest.mark.slow
@pytest.mark.parametrize(("script", "end"), [(HUGGING_FACE, 48), (LIGHTNING, 56)], ids=["hugging face", "lightning"])
def test_a_site_that_has_lost_its_save_takes_only_the_decisions(new_run, script, end):
    run = marks.restarted(new_run(script), loses_save=True)
    assert_private(run)
    assert run.values("decided") == [[[end, 3 / 8]]] * 2
    assert any("has no local tensors of step 16" in each for each in run.warnings)
