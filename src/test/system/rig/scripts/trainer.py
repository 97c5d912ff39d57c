"""As own_loop.py, with Hugging Face's Trainer."""

import sys

import laconic
import task
import witness
from transformers import Trainer, TrainerCallback, TrainingArguments


class Witness(TrainerCallback):
    def on_pre_optimizer_step(self, args, state, control, model, **_):
        witness.step(
            state.global_step, state.global_step * int(args.num_train_epochs) // state.max_steps, model.last_rows
        )


arguments = TrainingArguments(
    "out",
    num_train_epochs=int(sys.argv[1]),
    per_device_train_batch_size=task.BATCH,
    learning_rate=0.01,
    save_strategy="no",
    disable_tqdm=True,
    use_cpu=True,
)
model = task.Model()
laconic.prepare(
    Trainer(model, arguments, train_dataset=[{"rows": row} for row in range(task.ROWS)], callbacks=[Witness])
).train()
witness.final(model, model.test_loss())
