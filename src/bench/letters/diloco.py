"""DiLoCo of torchft, with a lighthouse on the first host. It sends float32: its quantization needs a GPU.

Settings: rounds, which must divide the budget; momentum and step, of the outer optimizer; delay, the steps between the
start of an exchange and its use; merge, the weight of the common model then.
"""

from __future__ import annotations

import os
from datetime import timedelta

import torch
import torch.distributed as dist
from torchft import Manager, ProcessGroupGloo
from torchft.coordination import LighthouseServer
from torchft.local_sgd import DiLoCo

from letters.host import Host
from letters.terms import HOSTS

LIGHTHOUSE_PORT, STORE_PORT = 29510, 29511
# The defaults are a minute for an exchange, and a heartbeat every 100 ms that is missed after 5 s.
TIMEOUT, HEARTBEAT = timedelta(minutes=20), timedelta(seconds=5)


def train(host: Host) -> None:
    rounds, delay = int(host.settings["rounds"]), int(host.settings.get("delay", 0))
    momentum, merge = float(host.settings.get("momentum", 0)), float(host.settings.get("merge", 0.5 if delay else 1))
    trainer, address = host.trainer, os.environ["HOST_ADDRESS"]
    if trainer.budget % rounds:
        raise ValueError(f"{rounds} rounds do not divide {trainer.budget} steps")
    if host.rank == 0:
        missed = int(TIMEOUT.total_seconds() * 1000)
        lighthouse = LighthouseServer(f"[::]:{LIGHTHOUSE_PORT}", HOSTS, heartbeat_timeout_ms=missed)
    store = dist.TCPStore(address, STORE_PORT, is_master=True, wait_for_workers=False)  # type: ignore[attr-defined]
    dist.barrier()
    manager = Manager(
        ProcessGroupGloo(TIMEOUT),
        trainer.model.load_state_dict,
        trainer.model.state_dict,
        min_replica_size=HOSTS,
        use_async_quorum=False,
        timeout=TIMEOUT,
        quorum_timeout=TIMEOUT,
        rank=0,
        world_size=1,
        store_addr=address,
        store_port=store.port,
        lighthouse_addr=f"http://{os.environ['MASTER_ADDR']}:{LIGHTHOUSE_PORT}",
        replica_id=f"host{host.rank}",
        hostname=address,
        heartbeat_interval=HEARTBEAT,
        init_sync=False,
    )
    parameters = list(trainer.model.parameters())
    outer = torch.optim.SGD(parameters, float(host.settings.get("step", 1)), momentum, nesterov=momentum > 0)
    with DiLoCo(
        manager,
        [trainer.model],
        trainer.optimizer,
        outer,
        sync_every=trainer.budget // rounds,
        use_bucketization=True,
        fragment_sync_delay=delay,
        fragment_update_alpha=1 - merge,
    ) as diloco:
        host.start()
        for _ in range(trainer.budget):
            host.step()
        diloco._restore_parameters()  # the common model, without this host's share of the last merge
    if manager.current_step() != rounds:
        raise RuntimeError(f"torchft committed {manager.current_step()} of {rounds} exchanges")
    host.finish(exchange_bytes=4 * sum(parameter.numel() for parameter in parameters))
    dist.barrier()
    manager.shutdown()
    if host.rank == 0:
        lighthouse.shutdown()
