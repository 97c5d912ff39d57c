import common
import laconic
import torch
from transformers import Trainer, TrainerCallback, TrainingArguments


class Model(torch.nn.Module):
    def __init__(self):
        super().__init__()
        self.layers = common.network()

    def forward(self, labels):
        if self.training:
            common.record(rows=labels)
        return {"loss": common.loss(self.layers, labels)}


class Watch(TrainerCallback):
    def on_step_begin(self, args, state, control, optimizer, **_):
        common.before_step(state.global_step, optimizer.param_groups[0]["lr"])

    def on_step_end(self, args, state, control, **_):
        control.should_training_stop |= common.stops(state.global_step)

    def on_evaluate(self, args, state, control, model, metrics, **_):
        common.record(evaluated=state.global_step, model=model.state_dict(), loss=metrics["eval_loss"])


rows = [{"labels": row} for row in range(64)]
arguments = TrainingArguments(
    f"out-{common.WORKER}",
    num_train_epochs=common.EPOCHS,
    per_device_train_batch_size=4,
    gradient_accumulation_steps=2,
    learning_rate=0.06,
    eval_strategy="epoch",
    save_strategy="epoch",
    prediction_loss_only=True,
    use_cpu=True,
)
trainer = laconic.prepare(Trainer(Model(), arguments, train_dataset=rows, eval_dataset=rows[:8], callbacks=[Watch]))
trainer.train()
trainer.save_model()
common.record(steps=trainer.state.global_step, final=trainer.model.state_dict())
