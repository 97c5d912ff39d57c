import numpy as np
import pytest

torch = pytest.importorskip("torch", reason="there is no torch here")

from laconic.merging import MergeVector
from laconic.trained_parameters import TrainedParameters


def merging(model, folder):
    """A Merging, and Laconic's view of its vector."""
    trained = TrainedParameters(model)
    vector = np.memmap(folder / "vector", np.float32, "w+", shape=trained.size)
    return MergeVector(trained, str(folder / "vector")), vector


def numbers(model):
    return torch.cat([p.detach().reshape(-1).float() for p in model.parameters()])


def in_ranges(x):
    return lambda take: [take(start, x[start : start + 7]) for start in range(0, len(x), 7)]


def test_changes_that_bfloat16_rounds_away_add_up(tmp_path):
    model = torch.nn.ParameterList([torch.ones(4, dtype=torch.bfloat16)])
    own, vector = merging(model, tmp_path)
    vector[:] = 2**-10  # an eighth of the distance to the next bfloat16
    own.merge()
    assert numbers(model).tolist() == [1] * 4
    own.report()
    assert vector.tolist() == [1 + 2**-10] * 4
    for _ in range(7):
        vector[:] = 2**-10
        own.merge()
    assert numbers(model).tolist() == [1 + 2**-7] * 4


def test_the_residual_is_restored_after_the_common_model(tmp_path):
    model = torch.nn.Conv2d(2, 3, 2).to(memory_format=torch.channels_last)
    own, _ = merging(model, tmp_path)
    before, common = numbers(model), torch.linspace(-1, 1, 27)
    own.replace(in_ranges(common), keep_residual=True)
    assert torch.equal(numbers(model), common)
    own.restore_residual()
    own.restore_residual()
    torch.testing.assert_close(numbers(model), before)


@pytest.mark.parametrize("dtype", ["float32", "bfloat16", "float64"])
def test_an_evaluation_leaves_the_workers_model_as_it_was(tmp_path, dtype):
    model = torch.nn.Conv2d(2, 3, 2).to(getattr(torch, dtype), memory_format=torch.channels_last)
    own, _ = merging(model, tmp_path)
    before = [p.detach().clone() for p in model.parameters()]
    with own.preserving(), torch.no_grad():
        model.weight.zero_()
    assert all(map(torch.equal, model.parameters(), before))
