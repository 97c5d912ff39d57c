"""What this package needs of a training loop."""

from __future__ import annotations

from dataclasses import dataclass

from laconic._checks.plan_comparison import PlanComparison
from laconic._data import admission
from laconic._exchange import sharded
from laconic._exchange.buffers import Buffers
from laconic._exchange.weight_copies import WeightCopies
from laconic._pace.figures import Figures
from laconic._pace.multiples import Multiples
from laconic._pace.pooled_statistics import PooledStatistics
from laconic._pace.sites import Sites
from laconic._recovery.healthy_rates import HealthyRates
from laconic._recovery.late_parameters import LateParameters
from laconic._recovery.sizes import Yardstick
from laconic._rounds.buffer_rounds import BufferRounds
from laconic._rounds.connection import Connection
from laconic._rounds.meetings import Meetings
from laconic._rounds.peers import Peers
from laconic._rounds.rounds import Rounds
from laconic._rounds.status import Status
from laconic._script.position import Position
from laconic._script.saved_objects import SavedObjects


@dataclass(frozen=True)
class LoopParts:
    connection: Connection
    peers: Peers
    rounds: Rounds
    meetings: Meetings
    position: Position
    objects: SavedObjects
    buffers: Buffers
    late: LateParameters
    buffer_rounds: BufferRounds
    copies: WeightCopies
    admitted: admission.Admission
    multiples: Multiples
    yardsticks: dict[str, Yardstick]
    healthy_rates: HealthyRates
    figures: Figures
    statistics: PooledStatistics
    sites: Sites | None  # with `data="own"`
    kept: list[str] | None  # if not None, these objects and all moments stay with this worker
    why_no_return: str | None  # for a script that cannot continue at a later step
    plan: PlanComparison
    status: Status

    @property
    def is_sharded(self) -> bool:
        """Whether each process of the worker has only a part of the model."""
        return any(map(sharded.is_sharded, self.objects.tensors))
