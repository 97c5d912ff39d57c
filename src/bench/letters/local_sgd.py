"""Local SGD over gloo: the hosts' changes are averaged in float16, and the average gets Nesterov momentum.

Settings: rounds, the number of exchanges; momentum and step, of the outer optimizer. Overlapped: delay, the steps that
a host takes before it waits for the average; merge, the share of the difference to the new common model that it adds.
The last exchange always blocks.
"""

from __future__ import annotations

import torch
import torch.distributed as dist
from torch import nn

from letters.host import Host
from letters.terms import HOSTS


def train(host: Host) -> None:
    rounds, delay = int(host.settings["rounds"]), int(host.settings.get("delay", 0))
    momentum, merge = float(host.settings.get("momentum", 0)), float(host.settings.get("merge", 0.5))
    budget, parameters = host.trainer.budget, list(host.trainer.model.parameters())
    local = nn.utils.parameters_to_vector(parameters).detach()
    nn.utils.vector_to_parameters(local, parameters)  # they are views of it now
    common = local.clone()
    outer = torch.optim.SGD([common], float(host.settings.get("step", 1)), momentum, nesterov=momentum > 0)

    def take(steps: int) -> None:
        for _ in range(steps):
            host.step()

    host.start()
    done = 0
    for number in range(1, rounds + 1):
        end = budget * number // rounds
        take(end - done)
        sent = local.clone()
        change = (common - sent).half()
        exchange = dist.all_reduce(change, async_op=True)
        meanwhile = min(delay, min(budget, budget * (number + 1) // rounds) - end)
        take(meanwhile)
        done = end + meanwhile
        exchange.wait()
        common.grad = change.float() / HOSTS
        outer.step()
        if meanwhile:
            local.add_(common - sent, alpha=merge)
        else:
            local.copy_(common)
    host.finish(exchange_bytes=2 * len(local))
