"""A module's state for its users: what `load_state_dict` takes, with the names of the module itself."""

from __future__ import annotations

import warnings
from collections.abc import Container

import numpy as np
import torch

WRAPPERS = (torch.nn.DataParallel, torch.nn.parallel.DistributedDataParallel)

UNKNOWN_TO_NUMPY = {"bfloat16": "BF16", "float8_e4m3fn": "F8_E4M3", "float8_e5m2": "F8_E5M2"}
"""What the file format calls types that NumPy has not."""


def unwrapped(model: torch.nn.Module) -> torch.nn.Module:
    """The module within torch.compile, DataParallel and their like."""
    while True:
        if isinstance(model, WRAPPERS):
            model = model.module
        elif "_orig_mod" in model._modules:  # torch.compile's
            model = model._orig_mod  # type: ignore[assignment]
        else:
            return model


def arrays(model: torch.nn.Module, trained: Container[int] | None = None) -> tuple[dict[str, np.ndarray], dict[str, str]]:
    """The state's arrays, and the types of those whose numbers NumPy does not know. What is no array is said.

    trained: the ids of the parameters that are among them; None for all.
    """
    found, types, others = {}, {}, []
    module = unwrapped(model)
    named = module.named_parameters(remove_duplicate=False)
    still = {name for name, p in named if trained is not None and id(p) not in trained}
    for name, value in module.state_dict().items():
        if name in still:
            continue
        if not isinstance(value, torch.Tensor) or value.layout != torch.strided or value.is_quantized:
            others.append(name)
            continue
        tensor = value.detach().cpu().resolve_conj()
        if tensor.dtype == torch.complex128:  # which the format has not, and a float32 start is no better
            tensor = tensor.to(torch.complex64)
        kind = str(tensor.dtype).partition(".")[2]
        if kind in UNKNOWN_TO_NUMPY:
            types[name] = UNKNOWN_TO_NUMPY[kind]
            tensor = tensor.contiguous().view(torch.int16 if tensor.element_size() == 2 else torch.uint8)
        try:
            found[name] = tensor.numpy()
        except TypeError:
            others.append(name)
    if others:
        warnings.warn(
            f"model.safetensors has no {', '.join(others)}, which are no plain arrays: load_state_dict takes it with strict=False",
            stacklevel=2,
        )
    return found, types
