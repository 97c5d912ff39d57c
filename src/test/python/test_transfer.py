"""Tests of the serialization of state for another worker."""

from collections import Counter

import numpy as np
import pytest
from nets import torch

from laconic._exchange.transfer import decode, encode


def test_plain_values_keep_their_types():
    value = {0: [1, 2.5, None, True], "a\n": (float("inf"), {3}), (1, 2): {"milestones": Counter({3: 2})}}
    assert repr(decode(encode(value))) == repr(value)


@pytest.mark.parametrize("dtype", ["float32", "float64", "bfloat16", "int64", "bool", "complex64"])
def test_tensors_keep_their_bits(dtype):
    whole = (torch.arange(6) / 3).to(getattr(torch, dtype))
    sent = [whole.view(2, 3).T, whole[1], whole[:0], whole[::2], whole[::7]]
    for before, after in zip(sent, decode(encode(sent))):
        assert after.dtype == before.dtype and after.shape == before.shape and after.tolist() == before.tolist()


def test_numpys_values_arrive():
    back = decode(encode({"array": np.arange(4.0)[::-1], "number": np.float32(0.5)}))
    assert isinstance(back["array"], np.ndarray) and back["array"].tolist() == [3, 2, 1, 0] and back["number"] == 0.5


def test_an_entry_that_would_need_code_is_left_out():
    back = decode(encode({"function": [torch.zeros(2), len], "texts": np.array(["a"]), "after": torch.ones(2)}))
    assert list(back) == ["after"] and back["after"].tolist() == [1, 1]
    with pytest.raises(TypeError, match="a builtin_function_or_method cannot be sent"):
        encode([len])
