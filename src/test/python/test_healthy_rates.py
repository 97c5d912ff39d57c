"""Tests which learning rate a state gets that is saved during an accident."""

import pytest

torch = pytest.importorskip("torch", reason="there is no torch here")

from laconic._recovery.healthy_rates import HealthyRates


def set_rate(group, rate):
    """As PyTorch's schedules do it."""
    if torch.is_tensor(group["lr"]):
        group["lr"].fill_(rate)
    else:
        group["lr"] = rate


@pytest.mark.parametrize("kind", [float, torch.tensor])
@pytest.mark.parametrize(("later", "saved"), [(8.0, 0.25), (0.5, 0.5)])
def test_only_a_far_higher_rate_is_kept_from_the_state(kind, later, saved):
    optimizer, rates = torch.optim.SGD([torch.zeros(1, requires_grad=True)], lr=kind(0.25)), HealthyRates()
    rates.after_step(optimizer)
    rates.collect()
    set_rate(optimizer.param_groups[0], later)
    rates.after_step(optimizer)  # while the first report travels
    rates.on_report(is_healthy=True)
    rates.collect()
    rates.on_report(is_healthy=False)
    states = {"sgd": optimizer.state_dict()}

    rates.mend(states, {"sgd": optimizer})

    rate = states["sgd"]["param_groups"][0]["lr"]
    assert rate == saved and type(rate) is type(kind(0.25))
    assert optimizer.param_groups[0]["lr"] == later
