"""Fine-tunes a language model with LoRA: Hugging Face's model, peft's adapter, the usual collator, the usual loop.

The model here is small and new, so that the example needs no download: take `AutoModelForCausalLM.from_pretrained(…)`.
"""

import sys
from pathlib import Path

import laconic
import torch
from peft import LoraConfig, get_peft_model
from torch.utils.data import DataLoader
from transformers import (
    ByT5Tokenizer,
    DataCollatorForLanguageModeling,
    GPT2Config,
    GPT2LMHeadModel,
)

torch.manual_seed(1)
tokenizer = ByT5Tokenizer()
size = {"vocab_size": len(tokenizer), "n_positions": 128, "n_embd": 64, "n_layer": 2, "n_head": 2}
base = GPT2LMHeadModel(GPT2Config(**size, bos_token_id=None, eos_token_id=tokenizer.eos_token_id))
model = get_peft_model(base, LoraConfig(r=8, target_modules=["c_attn"], fan_in_fan_out=True, task_type="CAUSAL_LM"))

lines = [line for line in Path(sys.argv[1]).read_text(encoding="utf-8").splitlines() if line.strip()]
rows = tokenizer(lines, truncation=True, max_length=128)["input_ids"]
collate = DataCollatorForLanguageModeling(tokenizer, mlm=False)
loader = DataLoader(rows[100:], batch_size=8, shuffle=True, collate_fn=collate)
held_out = collate(rows[:100])

optimizer = torch.optim.AdamW((p for p in model.parameters() if p.requires_grad), lr=1e-2)


def evaluate():
    return {"loss": model(**held_out).loss.item()}


with laconic.sync(model, optimizer, pace="own", evaluate=evaluate, scale_lr=True) as run:
    for epoch in run.epochs(2):
        for batch in run.shard(loader):
            loss = model(**batch).loss
            loss.backward()
            optimizer.step()
            optimizer.zero_grad()
            laconic.log(loss=loss, tokens=batch["input_ids"].numel())

if run.rank == 0:
    model.save_pretrained("adapter")
