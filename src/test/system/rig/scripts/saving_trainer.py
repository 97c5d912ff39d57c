"""A Trainer at its own pace that evaluates, keeps checkpoints, and saves its best model. The argument is the epochs."""

import sys

import laconic
import task
import witness
from transformers import Trainer, TrainerCallback, TrainingArguments


class Witness(TrainerCallback):
    def on_pre_optimizer_step(self, args, state, control, **_):
        witness.step(state.global_step)


arguments = TrainingArguments(
    "out",
    num_train_epochs=int(sys.argv[1]),
    per_device_train_batch_size=task.BATCH,
    per_device_eval_batch_size=400,
    learning_rate=0.03,
    eval_strategy="steps",
    eval_steps=300,
    save_steps=300,
    load_best_model_at_end=True,
    label_names=["rows"],
    disable_tqdm=True,
    use_cpu=True,
)
model = task.Model()
rows = [{"rows": row} for row in range(2 * task.ROWS)]
trainer = Trainer(
    model, arguments, train_dataset=rows[: task.ROWS], eval_dataset=rows[task.ROWS :], callbacks=[Witness]
)
laconic.prepare(trainer, pace="own").train()
trainer.save_model("final")
witness.final(model, model.test_loss())
