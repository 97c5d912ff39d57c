"""Merges the requests that `BitsMergeTest` in the Java sources has written, into models on the stand-in device."""

import json
import sys
from pathlib import Path

import gpu
import torch

from laconic._exchange.bits import Bits
from laconic._exchange.exchange import Exchange
from laconic._exchange.residual_check import ResidualCheck
from laconic._exchange.trained_parameters import TrainedParameters


def merged(shapes, request, devices, dtype=torch.float32, start=0.0):
    """The exchange after the merge. The tensors lie on the devices in turn."""
    tensors = [torch.full(shape, start, dtype=dtype) for shape in shapes]
    tensors = [each.to(memory_format=torch.channels_last) if each.dim() == 4 else each for each in tensors]
    model = torch.nn.ParameterList(each.to(devices[at % len(devices)]) for at, each in enumerate(tensors))
    exchange = Exchange(TrainedParameters(model), None)
    exchange.open(request["vector"], merges=True)
    gpus.take_counts()
    exchange.merge(request["changed"], bits=Bits(request["bits"]))
    counts = gpus.take_counts()
    assert not counts["waits"] and not counts["stalls"], counts
    return exchange, counts["uploaded"]


def numbers(exchange):
    """The weights, and their rounding errors if they have any."""
    saved = exchange.saved()
    errors = [saved["lost"].get(at, torch.zeros(each.numel())) for at, each in enumerate(saved["parameters"])]
    return torch.cat([each.reshape(-1).double() for each in [*saved["parameters"], *errors]]).tolist()


def results(shapes, request):
    exchange, uploaded = merged(shapes, request, ["cuda:0"])
    check = ResidualCheck(exchange.trained.size)
    check.merged(exchange.vector, request["changed"], Bits(request["bits"]))
    return {
        "uploaded": uploaded,
        "sample": check._own.tolist(),
        "float32": numbers(exchange),
        "bfloat16": numbers(merged(shapes, request, ["cuda:0"], torch.bfloat16, start=3.0)[0]),
        "scattered": numbers(merged(shapes, request, ["cuda:0", "cuda:1", "cpu"])[0]),
    }


if __name__ == "__main__":
    gpus, given = gpu.install(), json.loads(Path(sys.argv[1]).read_text())
    found = {name: results(given["shapes"], request) for name, request in given["requests"].items()}
    Path(sys.argv[2]).write_text(json.dumps(found))
