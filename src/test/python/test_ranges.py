"""Tests that parameters of any type and layout are copied range by range.

The fake JVM's ranges have five coordinates.
"""

import numpy as np
import pytest

SCRIPT = """
torch.manual_seed(1)
model = nn.Conv2d(2, 3, 2).to(torch.{dtype}).to(memory_format=torch.{layout})
optimizer = torch.optim.SGD(model.parameters(), 1)
with laconic.sync(model, optimizer) as run:
    for step in range(run.step, 2):
        for p in model.parameters():
            p.grad = (torch.arange(p.numel()).view(p.shape) / {scale}).to(p)
        optimizer.step()
"""


@pytest.mark.parametrize("layout", ["contiguous_format", "channels_last"])
def test_each_coordinate_has_its_place(new_run, layout):
    run = new_run(SCRIPT.format(dtype="float32", layout=layout, scale=8), workers=1).start()
    before = run.x

    run.train().finish()

    moved = np.concatenate([np.arange(24), np.arange(3)]) / 4
    np.testing.assert_allclose(before - run.x, moved, atol=1e-6)
    np.testing.assert_array_equal(run.model["weight"].ravel(), run.x[:24])


@pytest.mark.parametrize("dtype", ["bfloat16", "float16"])
def test_rounding_is_no_displacement(new_run, dtype):
    run = new_run(SCRIPT.format(dtype=dtype, layout="contiguous_format", scale="float('inf')"), workers=1).start()
    run.x = exact = run.x + np.float32(1e-5)

    run.train(1)

    np.testing.assert_array_equal(run.x, exact)
    run.train().finish()
