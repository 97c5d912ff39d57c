"""Flower's server, or one of its clients. The weights travel in float16, which halves Flower's usual bytes.

usage: with_flower.py DATA SEED client SITE | DATA SEED server SECONDS LOCAL_STEPS SERVER_RATE

The rate 0 means FedAvg.
"""

from __future__ import annotations

import itertools
import sys
import time
from pathlib import Path
from typing import Any

import flwr
import numpy as np
import torch
from flwr.common import ndarrays_to_parameters, parameters_to_ndarrays
from rig import switch

from flower import clothes

ADDRESS = f"{switch.address(0)}:8080"

data = Path(sys.argv[1])
model, optimizer = clothes.network(int(sys.argv[2]))


def weights() -> list[Any]:
    return [each.numpy() for each in model.state_dict().values()]


def load(arrays: list[Any]) -> torch.nn.Module:
    model.load_state_dict(dict(zip(model.state_dict(), map(torch.tensor, arrays))))
    return model


def converted(parameters: Any, dtype: Any) -> Any:
    return ndarrays_to_parameters([each.astype(dtype) for each in parameters_to_ndarrays(parameters)])


def take_part(site: int) -> None:
    batches = itertools.chain.from_iterable(itertools.repeat(clothes.loader(data, site)))

    class Client(flwr.client.NumPyClient):
        def fit(self, parameters: list[Any], config: dict[str, Any]) -> tuple[list[Any], int, dict[str, Any]]:
            load(parameters)
            for batch in itertools.islice(batches, config["steps"]):  # The hosts share one clock.
                clothes.step(model, optimizer, batch, (time.monotonic() - config["began"]) / config["seconds"])
            return [each.astype(np.float16) for each in weights()], 1, {}

    flwr.client.start_client(server_address=ADDRESS, client=Client().to_client(), insecure=True)


def serve(seconds: float, steps: int, rate: float) -> None:
    """The clock begins when all clients are there. A round that has begun in time counts."""
    config: dict[str, Any] = {"steps": steps, "seconds": seconds}
    models: list[tuple[tuple[float, int], Any]] = []
    kind: Any = flwr.server.strategy.FedAdam if rate else flwr.server.strategy.FedAvg

    class Strategy(kind):
        def configure_fit(self, server_round: int, parameters: Any, client_manager: Any) -> Any:
            client_manager.wait_for(clothes.SITES)
            is_over = time.monotonic() > config.setdefault("began", time.monotonic()) + seconds
            return (
                []
                if is_over
                else super().configure_fit(server_round, converted(parameters, np.float16), client_manager)
            )

        def aggregate_fit(self, server_round: int, results: list[Any], failures: list[Any]) -> Any:
            if failures:
                raise RuntimeError(f"a client has failed: {failures[0]}")
            for _, each in results:
                each.parameters = converted(each.parameters, np.float32)
            result = super().aggregate_fit(server_round, results, failures)
            models.append((clothes.meter(), result[0]))
            return result

    own = {"eta": rate} if rate else {}
    strategy = Strategy(
        fraction_evaluate=0,
        initial_parameters=ndarrays_to_parameters(weights()),
        on_fit_config_fn=lambda _: config,
        **own,
    )
    rounds = 1 + int(seconds / (steps * clothes.STEP_SECONDS))
    flwr.server.start_server(server_address=ADDRESS, config=flwr.server.ServerConfig(rounds), strategy=strategy)
    test = clothes.rows(data, "t10k")
    clothes.write_curve(
        config["began"], [(at, clothes.accuracy(load(parameters_to_ndarrays(each)), test)) for at, each in models]
    )


if sys.argv[3] == "client":
    take_part(int(sys.argv[4]))
else:
    serve(float(sys.argv[4]), int(sys.argv[5]), float(sys.argv[6]))
