"""What a script or its trainer fixes for a loop."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from laconic._data.site_options import SiteOptions
from laconic._exchange.mirrors import Mirror
from laconic._pace.longer_epochs import LongerEpochs
from laconic._rounds.common_model import Evaluate


@dataclass(frozen=True)
class LoopSettings:
    """The arguments of `laconic.sync`, `steps` or `prepare`."""

    interface: str  # such as `laconic.sync`
    evaluate: Evaluate | None = None
    own_pace: bool = False
    site: SiteOptions | None = None  # with `data="own"`
    scales_rate: bool = False
    screens: bool = False
    why_no_return: str | None = None  # for a script that cannot continue at a later step


@dataclass(frozen=True)
class TrainerSettings:
    """What a trainer knows only when its training begins. The defaults are those of a script without a trainer."""

    mirrors: Mapping[str, Mirror] = field(default_factory=dict)  # such as a callback's EMA
    has_fixed_steps: bool = False  # whether the trainer has `max_steps`
    on_longer_epochs: Callable[[LongerEpochs], None] | None = None  # moves the trainer's own counters
