"""The reference for a run: local SGD in plain PyTorch, on the batches that the workers have recorded."""

from __future__ import annotations

import numpy as np
import toy
from nets import torch


def assert_close(model, expected, buffers=True):
    """Compares two state dicts."""
    assert model.keys() == expected.keys()
    for name in model:
        if name.endswith(("weight", "bias")) or buffers and "running" in name:  # A counter of batches is not averaged.
            np.testing.assert_allclose(model[name], expected[name], rtol=1e-4, atol=1e-5, err_msg=name)


def replayed(run, momentum=0.0, buffers=True, frozen=lambda record: ()):
    """Returns the run's model, and checks each `common` model that a worker has recorded on the way.

    frozen: the names of the parameters that a batch does not train.
    """
    models = [toy.network() for _ in range(run.count)]
    optimizers = [torch.optim.SGD(model.parameters(), 0.0, momentum) for model in models]
    common = toy.network().state_dict()
    for round in run.rounds:
        for rank, records in round.items():
            model, optimizer, epoch = models[rank], optimizers[rank], None
            model.load_state_dict({name: common[name] for name, _ in model.named_parameters()}, strict=False)
            for record in records:
                if "common" in record:
                    assert_close(record["common"], common, buffers)
                    model.load_state_dict(common)
                if "rows" in record:
                    if record["epoch"] != epoch:  # No round begins in the midst of an accumulation.
                        epoch = record["epoch"]
                        model.zero_grad()
                    for name, p in model.named_parameters():
                        p.requires_grad_(name not in frozen(record))
                    toy.loss(model, record["rows"], record["noise"]).backward()
                    optimizer.param_groups[0]["lr"] = record["lr"]
                    toy.step(*[optimizer] * record["steps"])
        states = [models[rank].state_dict() for rank in round]
        common = {name: torch.stack([each[name].double() for each in states]).mean(0).to(old) for name, old in common.items()}
    return common
