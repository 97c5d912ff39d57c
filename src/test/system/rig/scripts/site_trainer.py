"""Each of two sites has half of the rows, and numbers the classes in its own way.

So it needs its own head. The argument is the epochs.
"""

import sys
from pathlib import Path

import laconic
import task
import torch
import witness
from transformers import Trainer, TrainingArguments

site = int(Path.cwd().name[-1])
task.labels = (task.labels + site) % task.CLASSES


class Model(task.Model):
    def forward(self, rows):
        if self.training:
            witness.step(trainer.state.global_step)
        return super().forward(rows)


model = Model()
model.linear = torch.nn.Sequential(torch.nn.Linear(task.FEATURES, 8), torch.nn.Linear(8, task.CLASSES))
first_head = model.linear[1].weight.detach().clone()
arguments = TrainingArguments(
    "out", num_train_epochs=int(sys.argv[1]), learning_rate=0.01, save_strategy="no", disable_tqdm=True, use_cpu=True
)
trainer = Trainer(model, arguments, train_dataset=[{"rows": row} for row in range(site, task.ROWS, 2)])


def tell_head(*_):
    print("the head is", "new" if torch.equal(first_head, model.linear[1].weight) else "trained")
    hook.remove()


hook = model.register_forward_pre_hook(tell_head)
laconic.prepare(trainer, data="own", site=f"site{site}", local=["linear.1.*"]).train()
if trainer.args.local_process_index == 0:
    witness.final(model.linear[0], model.eval().test_loss())
