"""What `laconic doctor` runs in a group.

It shards a model with FSDP2, and checks a step, a report, a merge and a save.
"""

from __future__ import annotations

import copy

import torch
from torch.nn.utils import parameters_to_vector, vector_to_parameters

from laconic import _device
from laconic._exchange import sharded
from laconic._exchange.exchange import Exchange
from laconic._exchange.trained_parameters import TrainedParameters


def main(device: str) -> None:
    """device: `cuda` or `cpu`. The reference is an unsharded model on the CPU."""
    from torch.distributed.device_mesh import init_device_mesh
    from torch.distributed.fsdp import fully_shard

    torch.distributed.init_process_group("nccl" if device == "cuda" else "gloo")
    mesh = init_device_mesh(device, (torch.distributed.get_world_size(),))  # It selects this process's GPU.
    plain, inputs = (
        torch.nn.Sequential(torch.nn.Linear(5, 37), torch.nn.Linear(37, 1)).double(),
        torch.randn(3, 5).double(),
    )
    model = copy.deepcopy(plain)
    for unit in model[0], model:
        fully_shard(unit, mesh=mesh)
    trained, first = TrainedParameters(model), parameters_to_vector(plain.parameters()).detach()
    exchange = Exchange(trained, lambda: ((piece, first[piece.place]) for piece in trained.whole_pieces(trained.whole)))
    exchange.vector, exchange.merges = sharded.on_disk([(first.shape, first.dtype)])[0], True
    exchange.restart()
    for each in plain, model:
        each(inputs).sum().backward()
        torch.optim.SGD(each.parameters(), 0.1).step()
    with torch.no_grad():
        exchange.report(trained.whole)
        torch.testing.assert_close(
            exchange.vector, parameters_to_vector(plain.parameters()), msg="the report has wrong values"
        )
        model(inputs)  # An evaluation leaves gathered parameters behind.
        exchange.merge(trained.whole)
        vector_to_parameters(2 * exchange.vector, plain.parameters())
        torch.testing.assert_close(
            _device.to_host(model(inputs)), plain(inputs), msg="the forward pass lacks the merge"
        )
    torch.testing.assert_close(
        sharded.gathered(model.state_dict()), plain.state_dict(), msg="the saved state has wrong values"
    )
    torch.distributed.destroy_process_group()
