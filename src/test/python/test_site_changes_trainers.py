"""Tests a trainer's continued run with `data="own"` whose sites have changed."""

import pytest
from test_site_changes import AFTER, BEFORE, stopped, trained_longer

HUGGING_FACE = """
    from transformers import Trainer, TrainingArguments
    class Model(nn.Linear):
        def forward(self, labels):
            toy.record(step=[rows, laconic._loop.loop.current.position.step, trainer.optimizer.param_groups[0]["lr"]])
            return dict(loss=super().forward(torch.ones(4)).square().sum())
    arguments = TrainingArguments(
        f"out-{{toy.rank()}}", {length}, per_device_train_batch_size=1, gradient_accumulation_steps=2,
        learning_rate=0.1, save_strategy="no", use_cpu=True
    )
    trainer = Trainer(Model(4, 3), arguments, lambda rows: dict(labels=torch.tensor(rows)), [*range(2 * rows)])
    laconic.prepare(trainer, data="own", site=name).train()
"""
LIGHTNING = """
    import lightning
    class Model(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.layer = nn.Linear(4, 3)
        def training_step(self, batch):
            toy.record(step=[rows, trainer.global_step, self.optimizers().param_groups[0]["lr"]])
            return self.layer(torch.ones(4)).square().sum()
        def configure_optimizers(self):
            optimizer = torch.optim.SGD(self.parameters(), 0.1)
            steps = {steps} if os.environ["LACONIC_WORKERS"] == "3" else min({steps}, 72)
            schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / steps)
            return [optimizer], [dict(scheduler=schedule, interval="step")]
    trainer = lightning.Trainer(
        {length}, accumulate_grad_batches=2, accelerator="cpu", logger=False, enable_checkpointing=False,
        enable_progress_bar=False, enable_model_summary=False
    )
    laconic.prepare(trainer, data="own", site=name).fit(Model(), DataLoader(range(2 * rows)))
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("script", "length", "steps"),
    [
        (HUGGING_FACE, "num_train_epochs=4", 108),
        (HUGGING_FACE, "max_steps=70", 70),
        (LIGHTNING, "max_epochs=4", 108),
        (LIGHTNING, "max_steps=70", 70),
    ],
    ids=["hugging face epochs", "hugging face steps", "lightning epochs", "lightning steps"],
)
def test_a_trainer_goes_on_to_the_end_of_its_schedule(new_run, script, length, steps):
    run = stopped(new_run, AFTER, script.format(length=length, steps=steps), accumulation=2)
    rounds = len(run.rounds)
    run.train(1, continues=True).train().finish()

    assert run.codes == {0: 0, 1: 0, 2: 0} and not run.warnings
    later = [each["step"] for one in run.rounds[rounds + 1 :] for own in one.values() for each in own if "step" in each]
    assert {rows for rows, _, _ in later} == {12, 9, 6}
    assert sorted(step for _, step, _ in later if step >= steps - 10) == sorted([*range(steps - 10, steps)] * 2)
    assert [rate for *_, rate in later] == pytest.approx([0.1 * (1 - step / steps) for _, step, _ in later])
    assert 70 <= run.tallies[0]["reached"] <= min(steps, 100)


@pytest.mark.slow
@pytest.mark.parametrize("sites", [BEFORE, AFTER], ids=["same sites", "a new site"])
@pytest.mark.parametrize("script", [HUGGING_FACE, LIGHTNING], ids=["hugging face", "lightning"])
def test_a_trainer_that_has_finished_within_an_epoch_goes_on_there(new_run, script, sites):
    later = trained_longer(new_run, script.format(length="max_steps=LENGTH", steps=70), 25, 70, sites, accumulation=2)
    assert sorted(step for _, step, _ in later) == sorted([*range(25, 70)] * 2)


# The loss falls in each epoch, and Pune's is far higher than the others'.
EVALUATING = {
    "hugging face": """
    from transformers import EarlyStoppingCallback, Trainer, TrainingArguments
    class Model(nn.Linear):
        def forward(self, labels):
            own = 0 * self.weight.sum() + 90 * (name == "Pune") + 9 - (trainer.state.epoch or 0)
            return dict(loss=own)
    arguments = TrainingArguments(
        f"out-{toy.rank()}", num_train_epochs=4, per_device_train_batch_size=1, eval_strategy="epoch",
        save_strategy="epoch", load_best_model_at_end=True, prediction_loss_only=True, use_cpu=True
    )
    collate = lambda rows: dict(labels=torch.tensor(rows))
    trainer = Trainer(Model(4, 3), arguments, collate, [*range(rows)], [0], callbacks=[EarlyStoppingCallback(1)])
    laconic.prepare(trainer, data="own", site=name).train()
    toy.record(end=[trainer.state.global_step, trainer.state.best_metric])
""",
    "lightning": """
    import lightning
    from lightning.pytorch.callbacks import EarlyStopping, ModelCheckpoint
    class Model(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.layer = nn.Linear(4, 3)
        def training_step(self, batch):
            return self.layer(torch.ones(4)).square().sum()
        def validation_step(self, batch):
            self.log("val_loss", 90.0 * (name == "Pune") + 8 - self.current_epoch)
        def configure_optimizers(self):
            return torch.optim.SGD(self.parameters(), 0.01)
    callbacks = [EarlyStopping("val_loss", patience=1), best := ModelCheckpoint("best", monitor="val_loss")]
    trainer = lightning.Trainer(max_epochs=4, accelerator="cpu", logger=False, callbacks=callbacks)
    laconic.prepare(trainer, data="own", site=name).fit(Model(), DataLoader(range(rows)), DataLoader([0]))
    toy.record(end=[trainer.global_step, best.best_model_score])
""",
}


@pytest.mark.parametrize("library", EVALUATING)
def test_a_new_site_makes_the_trainer_forget_its_best_figure(new_run, library):
    run = stopped(new_run, AFTER, EVALUATING[library]).train(1, continues=True).train().finish()
    assert run.values("end") == [[[108, 35]]] * 3
