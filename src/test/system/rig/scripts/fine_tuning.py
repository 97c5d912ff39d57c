"""Fine-tunes Pythia-14M on Python's manual with Hugging Face's Trainer.

The arguments are `sharded` or `whole`, and the steps.
"""

import json
import os
import sys
from pathlib import Path
from pydoc_data.topics import topics

import laconic
import torch
import witness
from accelerate import PartialState
from accelerate.utils import DistributedType, FullyShardedDataParallelPlugin
from transformers import (
    AutoModelForCausalLM,
    AutoTokenizer,
    Trainer,
    TrainerCallback,
    TrainingArguments,
)

NAME, TOKENS, TEST_ROWS, BATCH = "EleutherAI/pythia-14m", 16, 256, 6


def all_rows():
    tokens = torch.tensor(
        AutoTokenizer.from_pretrained(NAME)(" ".join("".join(topics.values()).split()), verbose=False)["input_ids"]
    )
    rows = tokens.unfold(0, TOKENS, TOKENS)
    return rows[torch.randperm(len(rows), generator=torch.Generator().manual_seed(0))]


def pretrained():
    return AutoModelForCausalLM.from_pretrained(NAME, dtype=torch.float32)


class Witness(TrainerCallback):
    def on_pre_optimizer_step(self, args, state, control, **_):
        if not args.process_index:
            witness.step(state.global_step)


def shard_on_cpu(trainer):
    """What `fsdp=True` does on GPUs. Accelerate ignores that argument on a CPU."""
    state = trainer.accelerator.state
    state.fsdp_plugin = FullyShardedDataParallelPlugin(
        fsdp_version=2, auto_wrap_policy="transformer_based_wrap", state_dict_type="FULL_STATE_DICT"
    )
    state.distributed_type = PartialState().distributed_type = DistributedType.FSDP
    trainer.is_fsdp_enabled = True


def main(layout, steps):
    model = pretrained()
    arguments = TrainingArguments(
        "out",
        max_steps=int(steps),
        per_device_train_batch_size=BATCH // int(os.environ["WORLD_SIZE"]),
        learning_rate=5e-5,
        save_strategy="no",
        disable_tqdm=True,
        use_cpu=True,
    )
    data = [{"input_ids": row, "labels": row} for row in all_rows()[TEST_ROWS:]]
    trainer = Trainer(model, arguments, train_dataset=data, callbacks=[Witness])
    if layout == "sharded":
        shard_on_cpu(trainer)
    laconic.prepare(trainer, pace="own").train()
    trainer.save_model("final")
    own = [p.to_local() if layout == "sharded" else p for p in model.parameters()]
    facts = {"parameters": sum(p.numel() for p in own), "sum": sum(p.sum().item() for p in own)}
    Path(f"process-{arguments.process_index}.json").write_text(json.dumps(facts))


if __name__ == "__main__":
    main(*sys.argv[1:])
