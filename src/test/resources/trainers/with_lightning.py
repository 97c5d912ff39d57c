import os

import common
import laconic
import lightning
import torch
from torch.utils.data import DataLoader


class Model(lightning.LightningModule):
    def __init__(self):
        super().__init__()
        self.layers = common.network()

    def training_step(self, rows, index):
        if index % 2 == 0:
            common.before_step(self.global_step, self.optimizers().param_groups[0]["lr"])
        common.record(rows=rows)
        return common.loss(self.layers, rows)

    def on_train_batch_end(self, *_):
        self.trainer.should_stop |= common.stops(self.global_step)

    def validation_step(self, rows):
        loss = common.loss(self.layers, rows)
        self.log("val_loss", loss, batch_size=len(rows))
        common.record(evaluated=self.global_step, model=self.state_dict(), loss=loss)

    def configure_optimizers(self):
        optimizer, steps = torch.optim.AdamW(self.parameters(), 0.06), self.trainer.estimated_stepping_batches
        schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / steps)
        return [optimizer], [{"scheduler": schedule, "interval": "step"}]


model = Model()
trainer = lightning.Trainer(
    max_epochs=common.EPOCHS,
    accumulate_grad_batches=2,
    num_sanity_val_steps=0,
    accelerator="cpu",
    devices=int(os.environ.get("WORLD_SIZE", "1")),
    default_root_dir=f"out-{common.WORKER}",
)
trainer = laconic.prepare(trainer)
trainer.fit(model, DataLoader(range(64), 4, shuffle=True), DataLoader(range(8), 8))
common.record(steps=trainer.global_step, final=model.state_dict())
trainer.validate(dataloaders=DataLoader(range(8), 8), ckpt_path="best")
