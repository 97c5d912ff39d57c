"""A rival's process on one host. Its argument is the run's folder, and its environment is that of torchrun."""

import importlib
import sys
from datetime import timedelta
from pathlib import Path

import torch.distributed as dist

from letters.host import Host

# Imported by name, so that only DiLoCo needs torchft.
MODULES = {"blocking": "local_sgd", "overlapped": "local_sgd", "power-sgd": "power_sgd", "torchft": "diloco"}

dist.init_process_group("gloo", timeout=timedelta(minutes=20))
host = Host(Path(sys.argv[1]), dist.get_rank())
importlib.import_module(f"letters.{MODULES[host.side]}").train(host)
dist.barrier()
dist.destroy_process_group()
