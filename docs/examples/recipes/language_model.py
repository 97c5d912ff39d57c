"""Fine-tunes a language model on a text with Hugging Face's Trainer. One line is new."""

import argparse
from pathlib import Path

import laconic
import torch
from transformers import AutoModelForCausalLM, AutoTokenizer, Trainer, TrainingArguments

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("text", type=Path, help="its first rows are held out")
parser.add_argument("--model", default="distilbert/distilgpt2")
parser.add_argument("--rows", type=int, default=480, help="of 64 tokens, to train on")
parser.add_argument("--output", default="fine-tuned")
options = parser.parse_args()

tokens = AutoTokenizer.from_pretrained(options.model)(options.text.read_text(encoding="utf-8"), verbose=False)["input_ids"]
rows = [{"input_ids": row, "labels": row} for row in torch.tensor(tokens).split(64)[:-1]]
held_out = max(1, options.rows // 10)

trainer = Trainer(
    AutoModelForCausalLM.from_pretrained(options.model),
    TrainingArguments(
        options.output,
        num_train_epochs=2,
        per_device_train_batch_size=4,
        eval_strategy="epoch",
        save_strategy="no",
        logging_steps=20,
        use_cpu=not torch.cuda.is_available(),
    ),
    train_dataset=rows[held_out : held_out + options.rows],
    eval_dataset=rows[:held_out],
)
trainer = laconic.prepare(trainer, pace="own")  # new
trainer.train()
trainer.save_model()
loss = trainer.evaluate()["eval_loss"]
if trainer.is_world_process_zero():
    print(f"held-out loss {loss:.4f} after {trainer.state.global_step} steps, learning rate {trainer.lr_scheduler.get_last_lr()[0]}")
