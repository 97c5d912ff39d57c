"""Fine-tunes all parameters of GPT-2, or of another causal language model, on a text such as WikiText-2.

`python gpt2.py TRAIN HELD_OUT` trains alone. gpt2-average.conf and gpt2-top-k.conf train on two workers.
"""

import argparse
import math
from pathlib import Path

import laconic
import torch
from transformers import AutoModelForCausalLM, AutoTokenizer

parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
parser.add_argument("train", type=Path, help="the text to train on")
parser.add_argument("held_out", type=Path, help="the text to evaluate on")
parser.add_argument("--model", default="openai-community/gpt2", help="a name on Hugging Face, or a folder")
parser.add_argument("--steps", type=int, default=24, help="optimizer steps of each worker")
parser.add_argument("--batch", type=int, default=2, help="sequences in a batch")
parser.add_argument("--length", type=int, default=128, help="tokens in a sequence")
parser.add_argument("--held-out-sequences", type=int, default=16, help="sequences in an evaluation")
parser.add_argument("--lr", type=float, default=1e-4, help="the learning rate")
parser.add_argument("--bfloat16", action="store_true", help="keep the parameters in bfloat16")
args = parser.parse_args()

torch.manual_seed(1)
device = "cuda" if torch.cuda.is_available() else "cpu"
tokenizer = AutoTokenizer.from_pretrained(args.model)
model = AutoModelForCausalLM.from_pretrained(args.model, dtype=torch.bfloat16 if args.bfloat16 else torch.float32)
model.to(device).train()  # from_pretrained returns it in eval mode
optimizer = torch.optim.AdamW(model.parameters(), args.lr, fused=True)


def sequences(file: Path) -> torch.Tensor:
    """The tokens of a text, in rows of equal length."""
    tokens = torch.tensor(tokenizer(file.read_text(encoding="utf-8"), verbose=False)["input_ids"])
    if len(tokens) < args.length:
        parser.error(f"{file} has {len(tokens)} tokens, fewer than --length")
    return tokens.unfold(0, args.length, args.length)


def loss_of(batch: torch.Tensor) -> torch.Tensor:
    batch = batch.to(device)
    loss: torch.Tensor = model(batch, labels=batch, use_cache=False).loss
    return loss


def evaluate() -> dict[str, float]:
    loss = sum(loss_of(batch).item() * len(batch) for batch in held_out.split(args.batch)) / len(held_out)
    return {"loss": loss, "perplexity": math.exp(loss)}


train, held_out = sequences(args.train), sequences(args.held_out)
held_out = held_out[:: max(1, len(held_out) // args.held_out_sequences)][: args.held_out_sequences]  # from the whole text

with laconic.sync(model, optimizer, evaluate=evaluate) as run:
    for _ in range(run.step, args.steps):
        batch = train[torch.randint(len(train), (args.batch,))]  # each worker draws its own
        loss = loss_of(batch)
        loss.backward()
        torch.nn.utils.clip_grad_norm_(model.parameters(), 1.0)
        optimizer.step()
        optimizer.zero_grad()
        laconic.log(loss=loss, tokens=batch.numel())

if run.rank == 0:
    model.eval()
    with torch.no_grad():
        print(evaluate())
