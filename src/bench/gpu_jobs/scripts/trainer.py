"""Trains a Llama under Hugging Face's Trainer, with evaluations, checkpoints and a loader's processes."""

from __future__ import annotations

import argparse
from typing import Any

import laconic
import torch
from transformers import LlamaConfig, LlamaForCausalLM, Trainer, TrainerCallback, TrainingArguments

from gpu_jobs.scripts import gpt, record
from gpu_jobs.scripts.record import DEVICE


class Rows(torch.utils.data.Dataset[dict[str, torch.Tensor]]):
    def __init__(self, args: argparse.Namespace, name: str, count: int) -> None:
        self._text, self._length, self._count = gpt.Text(args, name), args.length, count

    def __len__(self) -> int:
        return self._count

    def __getitem__(self, index: int) -> dict[str, torch.Tensor]:
        tokens = self._text.rows(index, 1, self._length - 1)[0]
        return {"input_ids": tokens, "labels": tokens}


class Recording(TrainerCallback):
    def __init__(self, recorder: record.Recorder) -> None:
        self._recorder = recorder

    def on_step_end(self, *_: Any, **__: Any) -> None:
        self._recorder.step()


def llama(args: argparse.Namespace) -> Any:
    torch.manual_seed(1)
    sizes: dict[str, Any] = {
        "vocab_size": args.words,
        "hidden_size": args.width,
        "intermediate_size": 4 * args.width,
        "num_hidden_layers": args.layers,
        "num_attention_heads": args.width // gpt.HEAD_WIDTH,
    }
    model: Any = LlamaForCausalLM(LlamaConfig(**sizes, tie_word_embeddings=True, use_cache=False))
    if args.lora:
        from peft import LoraConfig, get_peft_model

        adapters = LoraConfig(r=16, lora_alpha=32, target_modules="all-linear", task_type="CAUSAL_LM")
        model = get_peft_model(model.to(torch.bfloat16), adapters)
    return model.to(DEVICE)


def main() -> None:
    parser = gpt.parser()
    parser.add_argument("--lora", action="store_true")
    args = parser.parse_args()
    recorder, model = record.Recorder(args.step_seconds), llama(args)

    def held_out_loss() -> float:
        return gpt.held_out_loss(lambda tokens: model(input_ids=tokens, labels=tokens).loss, args)

    first_loss = held_out_loss()
    settings = TrainingArguments(
        "saved",
        max_steps=args.steps,
        learning_rate=args.rate,
        per_device_train_batch_size=args.rows,
        bf16=DEVICE == "cuda",
        gradient_checkpointing=not args.lora,
        eval_strategy="steps",
        eval_steps=args.steps // 2,
        save_steps=args.steps // 2,
        logging_steps=args.steps // 10,
        dataloader_num_workers=1,
        dataloader_pin_memory=DEVICE == "cuda",
        report_to=[],
        disable_tqdm=True,
    )
    train, test = Rows(args, "train", args.steps * args.rows), Rows(args, "test", 32)
    trainer = Trainer(model, settings, train_dataset=train, eval_dataset=test, callbacks=[Recording(recorder)])
    laconic.prepare(trainer, pace="own").train()
    trainer.save_model()
    recorder.finish(model, first_loss, held_out_loss())


if __name__ == "__main__":
    main()
