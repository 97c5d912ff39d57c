"""The state of a training loop apart from the common model, as a file has it and as a peer gets it."""

from __future__ import annotations

import copy
from typing import Any, TypedDict

from laconic._pace.lanes import PASS, STEPS
from laconic._script.model_layout import Layout, Slots
from laconic._script.position import Position


class SavedState(TypedDict, total=False):
    """A plain dict at run time. The keys are a stored format, and an earlier release's state may lack some."""

    # The script's place.
    position: dict[str, Any]  # the fields of `Position`
    pace: Any  # of `OwnPace`; None without `pace="own"`
    scale: list[float] | None  # as `OwnPace.scale`
    loaders: Any  # of `Admission`
    multiples: Any  # of `run.every`
    states: dict[str, Any]  # of the optimizers, the schedulers and the objects of `state=`, by name
    settings: Any  # of `OptimizerSettings`
    noise: dict[str, Any]  # of `OpacusNoise`
    groups: dict[str, Any]  # of each optimizer
    requires_grad: list[bool]
    layout: Layout | None  # None if it is unknown how the script has changed the model's parameters
    ties: list[int]  # how many parameters are removed or tied anew, and since which step. A site gets no layout
    places: list[str]  # the objects whose state has a place in the data
    newest_first: bool  # of `SavedObjects`

    # The rounds.
    round: int  # the next one
    taken: int  # with a delay, the steps in that round
    unsent: int  # with a delay, the fragments that are still to be sent
    fragments: int
    peaks: dict[str, float]  # of the screen's yardsticks
    surplus: int  # of `Meetings`
    averaging: bool  # whether a meeting waits for the mean of the models

    # Of `Skips`.
    epoch: float
    skips: list[dict[str, float]]

    # Tensors beside the common model.
    buffers: dict[str, Any]  # those that have changed
    frozen_norms: bool
    copies: Any  # of `WeightCopies`; None if the optimizers have no copies of the weights

    # What the workers have pooled.
    figures: dict[str, Any]  # `Figures.last`
    statistics: dict[str, Any]  # `PooledStatistics.results`

    # A site.
    sites: Any  # the roster; None without `data="own"`
    site: int | None  # its place in the roster
    site_steps: int | None
    local: dict[str, Any]  # the tensors of `local=`
    local_at_best: dict[str, Any]

    # What only the worker that has saved the state can use.
    worker: int
    setup: dict[str, Any]  # of `PlanComparison`: hashes of the settings files, and the libraries' versions
    drawn: tuple[Any, ...] | None  # the random generators' states
    followers_drawn: list[Any]  # beside a checkpoint, those of a group's other processes
    model: dict[str, Any] | None  # beside a checkpoint, the worker's own model

    # Only in an answer to a peer.
    left: bool  # The worker has finished, and the answer has at most its layout and buffers.
    without_moments: list[str]  # the optimizers whose moments the peer has not asked for

    # Only in release 467f363, in place of `position`.
    passes: int
    batches: int


WITHOUT_RANK: SavedState = {"drawn": None, "followers_drawn": [], "model": None}
"""Replaces what only the worker that has saved a state can use."""


def slots_of(saved: SavedState) -> Slots:
    return (saved.get("layout") or Layout()).get("slots", {})


def first_step_of(saved: SavedState) -> int:
    """The first step that a run takes if it goes on from this state.

    At its own pace a script is ahead of the model, and the dealer begins with the first number that is not settled.
    """
    step = position_of(saved).step
    if not (scale := saved.get("scale")):
        return step
    lane, number, at_number, per_number = scale
    dealt = saved["pace"]["lanes"][lane]
    settled = max(dealt["settled"] - dealt["current"] * PASS, saved["pace"]["phases"]["floor"] if lane == STEPS else 0)
    return max(0, round(at_number + (settled - number) * per_number)) if settled < PASS else step


def position_of(saved: SavedState) -> Position:
    """Also reads the states of release 467f363, which counted finished passes and no steps."""
    if "position" in saved:
        return Position(**copy.deepcopy(saved["position"]))
    return Position(passes=saved["passes"] + 1, batches={saved["passes"]: saved["batches"]})
