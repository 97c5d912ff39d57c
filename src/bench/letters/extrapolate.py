"""A rival's seconds on a link, from its steps and the time that its exchanges take in a short probe there."""

from __future__ import annotations

from letters.record import Record
from letters.terms import PROBE_SEED, STEP_SECONDS


def seconds(run: Record, link: str, records: list[Record]) -> float | None:
    """None without a probe that exchanges the same tensors."""
    for probe in records:
        if (probe.order.seed, probe.order.link, probe.exchange_bytes) == (PROBE_SEED, link, run.exchange_bytes):
            return _in_rounds(run, probe) if "rounds" in run.order.settings else _at_every_step(run, probe)
    return None


def _in_rounds(run: Record, probe: Record) -> float:
    """The probe's exchanges block."""
    exchange = (probe.seconds - probe.order.steps * STEP_SECONDS) / int(probe.order.settings["rounds"])
    steps, rounds = run.order.steps, int(run.order.settings["rounds"])
    wait = max(0.0, exchange - STEP_SECONDS * min(int(run.order.settings.get("delay", 0)), steps / rounds))
    last_wait = wait if run.order.side == "torchft" else exchange
    return steps * STEP_SECONDS + (rounds - 1) * wait + last_wait


def _at_every_step(run: Record, probe: Record) -> float:
    """The first steps of PowerSGD are not compressed, so further steps take as long as the probe's later ones."""
    return probe.seconds + (run.order.steps - probe.order.steps) * probe.late_step_seconds
