"""Tests with the weights and optimizers of bitsandbytes and torchao, on the CPU."""

import sys
from copy import deepcopy
from unittest.mock import MagicMock

import pytest
from nets import torch

from laconic import doctor
from laconic._recovery.health import Health
from laconic._script import object_states


@pytest.fixture(autouse=True)
def libraries(monkeypatch):
    monkeypatch.syspath_prepend(f"{sys.prefix}/quantization")  # where .ci/tools puts them
    monkeypatch.setitem(sys.modules, "kernels", None)  # Else bitsandbytes would download one.


SCRIPT = """
    sys.path.append(sys.prefix + "/quantization")
    os.environ.update(TORCHDYNAMO_DISABLE="1")
    sys.modules["kernels"] = None
    import laconic._exchange.buffers
    laconic._exchange.buffers.HASHED_MAX = 64
    torch.manual_seed({seed})
    {base}
    torch.manual_seed(1)
    model = nn.Sequential(base.requires_grad_(False), nn.Linear(64, 64))
    optimizer = {optimizer}(model[1].parameters())
    schedule = torch.optim.lr_scheduler.LinearLR(optimizer)
    with laconic.sync(model, optimizer, pace="own") as run:
        for step in run.steps(40):
            model.train()(torch.randn(4, 64)).square().mean().backward()
            toy.step(optimizer)
            schedule.step()
            toy.record(
                forms=sorted(
                    f"{{key}} {{type(each)}} {{getattr(each, 'dtype', '')}}"
                    for key, each in optimizer.state[model[1].weight].items()
                )
            )
"""

BNB = "import bitsandbytes as bnb; base = bnb.nn."
NF4 = BNB + "LinearNF4(64, 64, compute_dtype=torch.bfloat16).to('cpu')", "bnb.optim.PagedAdamW8bit"
INT8 = BNB + "Linear8bitLt(64, 64, has_fp16_weights=False).to('cpu')", "bnb.optim.AdamW8bit"
AO = (
    "from torchao import optim, quantization as q; q.quantize_(base := nn.Sequential(nn.Linear(64, 64)), "
    "q.Int8WeightOnlyConfig())"
)
SLOW = [
    pytest.param(*each, marks=pytest.mark.slow) for each in [(AO, "optim.AdamW8bit"), (AO, "optim.AdamW4bit"), INT8]
]


@pytest.mark.parametrize(("base", "optimizer"), [NF4, *SLOW], ids=["nf4", "ao8", "ao4", "int8"])
def test_the_base_never_travels_and_a_worker_returns_with_a_peers_moments_and_with_its_own(new_run, base, optimizer):
    run = (
        new_run(SCRIPT.format(seed=0, base=base, optimizer=optimizer))
        .start(0)
        .train(2)
        .start(1, returning=True)
        .train(3)
    )
    run.request("keep")
    run.train(1).kill(1)
    run.start(1, returning=True).train().finish()
    assert (
        run.codes == {0: 0, 1: 0}
        and {"1.weight", "1.bias"} <= set(run.model)
        and not {"0.weight", "0.bias"} & set(run.model)
    )
    assert [each.partition("with ")[2] for each in run.warnings] == [
        f"{whose} moments of the optimizer." for whose in ("that worker's", "its own")
    ]
    first, second = run.values("forms")
    assert second[0] == second[-1] == first[0] and list(run.rounds[-2]) == [0, 1]


@pytest.mark.slow
@pytest.mark.parametrize("base", [NF4[0], AO], ids=["nf4", "ao"])
def test_quantized_weights_that_differ_are_named(finished, base):
    run = finished(SCRIPT.format(seed="toy.rank()", base=base, optimizer="torch.optim.Adam"))
    assert ["0.weight. Each keeps its own values, because quantized" in each for each in run.warnings] == [True]


@pytest.mark.filterwarnings("ignore:Paged optimizers")
def test_paged_moments_are_loaded_into_their_old_memory():
    from bitsandbytes.optim import PagedAdamW32bit

    weight = torch.zeros(8, requires_grad=True)
    optimizer, weight.grad = PagedAdamW32bit([weight]), torch.ones(8)
    optimizer.step()
    moment = optimizer.state[weight]["state1"]
    assert not object_states.load({"paged": optimizer}, {"paged": optimizer.state_dict()})
    assert optimizer.state[weight]["state1"] is moment


@pytest.mark.filterwarnings("ignore:Paged optimizers")
def test_the_doctors_optimizers_return():
    for check in (
        doctor.check_return("cpu", "torch.optim", "AdamW", fused=True),
        doctor.check_return("cpu", "bitsandbytes.optim", "PagedAdamW8bit"),
    ):
        assert check.verdict == "ok", check


def test_spoiled_moments_of_bitsandbytes_return_to_the_saved_ones():
    from bitsandbytes.optim import AdamW8bit

    weight = torch.zeros(4096, requires_grad=True)
    optimizer, weight.grad = AdamW8bit([weight]), torch.ones(4096)
    optimizer.step()
    saved, scales = deepcopy(optimizer.state_dict()), optimizer.state[weight]["absmax2"].clone()
    optimizer.state[weight]["absmax2"].fill_(torch.inf)

    objects = MagicMock(optimizers={"optimizer": optimizer})
    Health(MagicMock(), objects, MagicMock(), MagicMock()).heal({"states": {"optimizer": saved}})
    assert scales.all() and torch.equal(optimizer.state[weight]["absmax2"], scales)
