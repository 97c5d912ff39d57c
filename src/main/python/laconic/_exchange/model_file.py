"""Converts a module's `state_dict` to arrays for the model file, under the names of the plain module."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Container, Iterable, Iterator, Mapping

import numpy as np
import torch

from laconic import _device, tensorfile
from laconic._exchange import blocks, sharded

WRAPPERS = (torch.nn.DataParallel, torch.nn.parallel.DistributedDataParallel)

WRAPPED = {
    "OptimizedModule": "_orig_mod",
    "DataParallel": "module",
    "DistributedDataParallel": "module",
    "ActivationWrapper": "_checkpoint_wrapped_module",
    "AbstractGradSampleModule": "_module",
    "_FabricModule": "_original_module",
}
"""By the name of a wrapper's class, the attribute with the wrapped module. These need no import of their libraries."""

UNKNOWN_TO_NUMPY = {
    "bfloat16": "BF16",
    "float8_e4m3fn": "F8_E4M3",
    "float8_e4m3fnuz": "F8_E4M3FNUZ",
    "float8_e5m2": "F8_E5M2",
    "float8_e5m2fnuz": "F8_E5M2FNUZ",
    "float8_e8m0fnu": "F8_E8M0",
    "float4_e2m1fn_x2": "F4",
}
"""The safetensors names of the types that NumPy lacks."""

METADATA = {"format": "pt"}
"""The file's metadata. Without it, `from_pretrained` of older versions of transformers refuses the file."""

Pieces = Callable[[], Iterable[torch.Tensor]]
"""Gives a parameter's values in row-major order, in any real type. A complex number is two of them."""


class LazyArray:
    """A tensor that is copied to the host block by block, when it is written.

    A contiguous parameter on the CPU is not copied.
    """

    def __init__(self, tensor: torch.Tensor, is_parameter: bool, pieces: Pieces | None = None) -> None:
        """pieces: replace the tensor's values. Raises a TypeError if the file format has no such type."""
        self._tensor, self._pieces = tensor.detach(), pieces
        # NumPy makes a tensor's memory fixed in size, and an observer resizes its buffers.
        self._copies = not is_parameter
        self.shape = tuple(tensor.shape)
        self.dtype = _array(torch.empty(0, dtype=tensor.dtype, device="cpu")).dtype
        self.type = UNKNOWN_TO_NUMPY.get(_type_name(tensor))
        if self.type == "F4" and not self.shape:
            raise TypeError("a pair of 4-bit numbers needs a dimension")

    def blocks(self) -> Iterator[np.ndarray]:
        if self._pieces:
            dtype = torch.float32 if self._tensor.is_complex() else self._tensor.dtype
            return (_array(each.to(dtype)) for each in self._pieces())
        return (_array(_device.to_host(each, self._copies)) for (each,) in blocks.of(self._tensor))


def unwrapped(model: torch.nn.Module) -> torch.nn.Module:
    """The module within torch.compile and DataParallel. Stored states and the patterns of `local=` have its names."""
    while True:
        if isinstance(model, WRAPPERS):
            model = model.module
        elif "_orig_mod" in model._modules:  # torch.compile's
            model = model._orig_mod  # type: ignore[assignment]
        else:
            return model


def wrapped_name(module: torch.nn.Module) -> str | None:
    """The attribute in which a wrapper has its module; None for any other module."""
    names = (WRAPPED.get(kind.__name__) for kind in type(module).__mro__)
    return next((name for name in names if name in module._modules), None)


def plain_name(module: torch.nn.Module, name: str) -> str:
    """What an entry of the module's state is called without any wrappers. Some wrappers leave their own part out."""
    first, _, rest = name.partition(".")
    if inner := wrapped_name(module):
        return plain_name(getattr(module, inner), rest if first == inner else name)
    part = module._modules.get(first)
    return f"{first}.{plain_name(part, rest)}" if rest and part is not None else name


def arrays(
    model: torch.nn.Module,
    trained: Container[int] | None = None,
    weights: Mapping[str, torch.Tensor] | None = None,
    choose: Callable[[dict[str, LazyArray]], dict[str, LazyArray]] = dict,
    common: Mapping[str, Pieces] | None = None,
) -> dict[str, LazyArray]:
    """The state's arrays, under the names that the module has without any wrappers.

    Warns of entries that are not arrays. Tied weights appear under each of their names, as `load_state_dict` requires.
    trained: the ids of the parameters to include; None for all. weights: values to write in place of the model's.
    common: the values of parameters that `weights` lacks. choose: returns the arrays that may be written.
    These three have the names of the unwrapped module.
    """
    found, others = {}, []
    module = unwrapped(model)
    parameters = dict(module.named_parameters(remove_duplicate=False))
    frozen = {name for name, p in parameters.items() if trained is not None and id(p) not in trained}
    for name, own in module.state_dict().items():
        if owner_of(name, parameters) in frozen:
            continue
        value, pieces = own, common.get(name) if common else None
        if weights and name in weights and isinstance(own, torch.Tensor):
            value, pieces = weights[name].to(own.dtype), None
        if sharded.is_sharded(value) and not pieces:  # It is frozen, and a wrapper has changed its name.
            continue
        if not isinstance(value, torch.Tensor) or value.layout != torch.strided or value.is_quantized:
            others.append(name)
            continue
        try:
            found[name] = LazyArray(value, name in parameters, pieces)
        except TypeError:
            others.append(name)
    if others:
        warnings.warn(
            f"model.safetensors has no {', '.join(others)}, which are no plain arrays: "
            "load_state_dict takes it with strict=False",
            stacklevel=2,
        )
    return {plain_name(module, name): each for name, each in choose(found).items()}


def write(path: str, arrays: Mapping[str, LazyArray]) -> str:
    """As `tensorfile.write`."""
    return tensorfile.write(path, arrays, {name: each.type for name, each in arrays.items() if each.type}, METADATA)


def owner_of(name: str, parameters: Container[str]) -> str:
    """The parameter that an entry describes, as `layer.weight` for QLoRA's constants `layer.weight.absmax`; else an
    empty name."""
    while name and name not in parameters:
        name = name.rpartition(".")[0]
    return name


def _array(tensor: torch.Tensor) -> np.ndarray:
    """Numbers of a type that NumPy does not know come as integers with the same bits."""
    tensor = tensor.resolve_conj()
    if tensor.dtype == torch.complex128:  # The format lacks it, and training had only float32 precision.
        tensor = tensor.to(torch.complex64)
    if _type_name(tensor) in UNKNOWN_TO_NUMPY:
        tensor = tensor.contiguous().view(torch.int16 if tensor.element_size() == 2 else torch.uint8)
    return tensor.numpy()


def _type_name(tensor: torch.Tensor) -> str:
    return str(tensor.dtype).partition(".")[2]
