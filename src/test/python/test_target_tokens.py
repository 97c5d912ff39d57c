"""Tests `average_tokens_across_devices` against the gradient of all workers' tokens, as torchrun computes it."""

import numpy as np
import pytest
import torch

from laconic._exchange import gradient_sketch

SCRIPT = """
    from transformers import Trainer, TrainingArguments
    class Model(nn.Linear):
        def forward(self, labels, num_items_in_batch, **_):
            logits = super().forward(toy.INPUTS[: labels.shape[1]]).repeat(len(labels), 1)
            total = nn.functional.cross_entropy(logits, labels.flatten(), reduction="sum")
            return {{"loss": total / num_items_in_batch}}
    model = Model(4, 3)
    for p in model.parameters():
        nn.init.zeros_(p)
    arguments = TrainingArguments(
        f"out-{{toy.rank()}}", max_steps={steps}, per_device_train_batch_size=1, gradient_accumulation_steps={batches},
        optim="{optimizer}", learning_rate={rate}, lr_scheduler_type="constant", max_grad_norm={clip},
        save_strategy="no", use_cpu=True, logging_steps=1, disable_tqdm=True,
        average_tokens_across_devices={is_on},
    )
    trainer = Trainer(model, arguments, train_dataset=[{{"labels": torch.tensor(row)}} for row in {rows}])
    trainer._get_train_sampler = lambda *_: SequentialSampler(trainer.train_dataset)
    laconic.prepare(trainer).train()
    toy.record(first_loss=trainer.state.log_history[0]["loss"])
"""

WIDTH = 60
INPUTS = torch.randn(64, 4, generator=torch.Generator().manual_seed(0))[:WIDTH]


def rows_with(counts):
    """Each row has so many target tokens, of a class that changes from row to row."""
    return [[at % 3] * count + [-100] * (WIDTH - count) for at, count in enumerate(counts)]


def script(rows, steps, batches=1, clip=0, optimizer="sgd", rate=0.5, is_on=True):
    return SCRIPT.format(**locals())


def descent(rows, steps, clip=0, groups=1):
    """Gradient descent in one process, with all rows of a step in one batch. groups: so many parts weigh alike."""
    model, size = torch.nn.Linear(4, 3), len(rows) // steps
    for p in model.parameters():
        torch.nn.init.zeros_(p)
    optimizer = torch.optim.SGD(model.parameters(), 0.5)
    for step in torch.tensor(rows).split(size):
        for part in (step[at::groups] for at in range(groups)):
            loss = torch.nn.functional.cross_entropy(model(INPUTS).repeat(len(part), 1), part.flatten())
            (loss / groups).backward()
        if clip:
            assert torch.nn.utils.clip_grad_norm_(model.parameters(), clip) > clip
        optimizer.step()
        optimizer.zero_grad()
    return torch.cat([p.detach().flatten() for p in model.parameters()]).numpy()


def weights(run):
    assert not run.errors and not run.warnings
    return np.concatenate([run.model["weight"].ravel(), run.model["bias"]])


COUNTS = [1, 60, 0, 0, 50, 0, 7, 0, 0, 33, 2, 0, 9, 1, 0, 60, 0, 0, 4, 0, 58, 21, 0, 3]


@pytest.mark.parametrize(
    ("workers", "processes", "batches", "clip"),
    [(3, 1, 2, 0), (3, 1, 2, 0.1), (2, 2, 2, 0.1)],
    ids=["plain", "clipped", "groups"],
)
def test_one_local_step_is_that_of_torchrun(new_run, workers, processes, batches, clip):
    """In some steps a worker has no target token. The run is stopped and continued once."""
    rows, steps = rows_with(COUNTS), len(COUNTS) // (workers * processes * batches)
    run = new_run(
        script(rows, steps, batches, clip), workers=workers, processes=processes, forks_followers=True, local_steps=1
    )
    run.start().train(1)
    (run.resume() if clip and processes == 1 else run).train().finish()
    assert weights(run) == pytest.approx(descent(rows, steps, clip), abs=1e-6)
    assert processes > 1 or clip or run.values("first_loss") == [[pytest.approx(np.log(3), abs=1e-3)]] * 2 + [[0]]


def test_without_the_option_the_workers_weigh_alike(finished):
    rows = rows_with([2, 60] * 4)
    run = finished(script(rows, 4, is_on=False), local_steps=1)
    assert weights(run) == pytest.approx(descent(rows, 4, groups=2), abs=1e-6)


@pytest.mark.parametrize(("optimizer", "clip", "delay"), [("sgd", 0, 0), ("sgd", 0.1, 1), ("adamw_torch", 1, 1)])
def test_several_local_steps_keep_the_weights(new_run, optimizer, clip, delay):
    """Worker 0 has 4 tokens of class 0, and worker 1 has 60 of class 1. Workers that weigh alike would cancel out."""
    rows = [[0] * 4 + [-100] * 56, [1] * 60] * 12
    text = script(rows, 12, clip=clip, optimizer=optimizer, rate=0.001)
    run = new_run(text.replace("toy.INPUTS[", "0 * toy.INPUTS["), delay=delay).start().train(2)
    run.asked.clear()
    run.train(3)
    asked = {kind for _, kind in run.asked}
    first, second, third = weights(run.train().finish())[-3:]
    assert (first - third) / (second - third) == pytest.approx(4 / 60, rel=0.05)
    assert asked == ({"begin gather", "fetched"} if delay else {"gather"})


def test_the_others_go_on_without_a_lost_worker_and_it_returns(new_run):
    rows = rows_with([2, 60, 30] * 6)
    run = new_run(script(rows, 6, clip=0.1), workers=3, local_steps=1).start().train(2)
    run.kill(0)
    run.train(2).start(0, returning=True).train().finish()
    rows[6] = rows[9] = [-100] * WIDTH
    run.warnings.clear()
    assert weights(run) == pytest.approx(descent(rows, 6, 0.1), abs=1e-6)


def test_the_screen_knows_that_a_worker_has_most_tokens(new_run):
    rows = rows_with([1, 1, 60] * 3)
    run = new_run(script(rows, 3), workers=3, local_steps=1).start().train(screen=True).finish()
    assert weights(run) == pytest.approx(descent(rows, 3), abs=1e-6)


def test_sketches_of_a_large_model_give_the_norm_of_the_summed_gradient():
    """The gradients have a low rank and a common part, as real ones have."""
    generator, shapes = torch.Generator().manual_seed(0), [(1024, 512), (3,), (700, 300)]
    workers = [[torch.zeros(shape, requires_grad=True) for shape in shapes] for _ in range(2)]
    for p in (p for each in workers for p in each[::2]):
        p.grad = torch.outer(*(torch.randn(size, generator=generator) for size in p.shape)) + 1
    exact = torch.cat(
        [(one.grad + other.grad).flatten() for one, other in zip(*(each[::2] for each in workers))]
    ).norm()
    assert np.linalg.norm(sum(map(gradient_sketch.of, workers))) == pytest.approx(exact.item(), rel=0.01)
