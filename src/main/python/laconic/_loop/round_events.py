"""Passes the events of the rounds on to a loop's parts. `Events` says when each event occurs."""

from __future__ import annotations

import sys
from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from typing import Any

from laconic import _device
from laconic._loop.connected_script import ConnectedScript
from laconic._loop.parts import Parts
from laconic._loop.tally import Tally
from laconic._loop.tensors import Tensors
from laconic._rounds.connection import Request
from laconic._rounds.rounds import Events, Numbers
from laconic._rounds.worker_state import Phase

SET_ASIDE = (
    "laconic: {} is set aside after repeated bad updates, and is tried again later. "
    "The first machine's warnings say what was measured."
)
READMITTED = "laconic: {} is no longer set aside, and trains as before."


class RoundEvents:
    def __init__(
        self,
        script: ConnectedScript,
        tensors: Tensors,
        parts: Parts,
        tally: Tally,
        depart: Callable[[], None],
        leave: Callable[[str], None],
    ) -> None:
        """depart, leave: as those of `Loop`."""
        self._script, self._tensors, self._parts, self._tally = script, tensors, parts, tally
        self._depart, self._leave = depart, leave
        self._has_said_set_aside = False
        self._told_gpus: list[dict[str, Any]] = []

    def callbacks(self) -> Events:
        return Events(
            is_left_behind=self._script.peers.have_finished_first,
            collect=self._collect,
            is_healthy=self._is_healthy,
            heals=self._heals,
            reported=self._reported,
            staged=self._staged,
            unanswered=self._unanswered,
            merging=self._merging,
            merged=self._merged,
            exchanged=self._exchanged,
        )

    def _collect(self, downloads: _device.Downloads) -> Callable[[], tuple[Numbers, Numbers]]:
        script, parts = self._script, self._parts
        self._tensors.late.look()
        parts.screen.collect(downloads)
        if parts.moments and parts.moments.take():
            parts.screen.on_common_moments(downloads)
        parts.start_comparison.publish_update(self._tensors.exchange, downloads)
        parts.health.look_at_moments(downloads)
        parts.accidents.collect()
        parts.healthy_rates.collect()
        parts.tokens.collect(downloads)
        numbers = script.status.collect(script.logged, script.position.step, self._tensors.trained, downloads)
        publish_buffers = parts.buffer_rounds.collect(parts.meetings.occasion, downloads)
        publish_status = parts.meetings.collect(script.connection.round + 1)

        def collected() -> tuple[Numbers, Numbers]:
            means, progress, values = numbers(script.sharing.worker)
            script.tell_logged(values)
            if script.status.gpus != self._told_gpus:
                self._told_gpus = script.status.gpus
                script.connection.tell({"gpus": self._told_gpus})
            publish_buffers()
            parts.script_checks.check_buffers()
            publish_status()
            return means, progress

        return collected

    def _is_healthy(self) -> bool:
        if is_healthy := self._parts.accidents.is_report_healthy():
            self._parts.healthy_rates.on_report(is_healthy=True)
        return is_healthy

    def _heals(self) -> bool:
        parts, logged = self._parts, self._script.logged
        heals = parts.accidents.heals()
        parts.healthy_rates.on_report(is_healthy=not heals)
        if not heals:
            return False
        parts.merge_check.cancel()
        if parts.moments:
            parts.moments.on_healed()
        logged.close()
        logged.last_losses.clear()
        self._tally.tell(parts.pace, parts.accidents)
        return True

    def _reported(self) -> None:
        if self._parts.pace:
            self._parts.pace.lanes.on_report()
        self._parts.recovery.saves.save_periodically()

    def _staged(self) -> Callable[[], None] | None:
        if self._parts.pace:
            self._parts.pace.lanes.on_report()
        return self._parts.recovery.saves.stage()

    def _unanswered(self, waits: bool) -> None:
        self._parts.screen.publish_if_late(waits)

    def _merging(self) -> AbstractContextManager[None]:
        parts, meetings = self._parts, self._parts.meetings
        parts.step_check.reset()
        checks = self._script.peers.others and meetings.occasion == "round" and not meetings.is_averaging
        return parts.merge_check.merging(parts.rounds.steps, parts.rounds.fragments) if checks else nullcontext()

    def _merged(self, request: Request) -> None:
        script, parts, position = self._script, self._parts, self._script.position
        if parts.pace:
            parts.pace.lanes.on_merge()
        parts.recovery.snapshots.merged_step = position.step
        parts.start_comparison.compare_update()
        script.first_steps.compare()
        parts.tokens.on_merge()
        script.peers.drop_old_offers()
        parts.buffer_rounds.load_for_round()
        if script.sites and not script.sites.absent:
            parts.recovery.snapshots.norms.on_merge(position.step)
        if parts.pace:
            parts.rate_comparison.compare(position.step)
        if parts.moments:
            parts.moments.post(parts.screen.look_at_steps, bool(script.peers.devices))
        if request.get("keep"):
            parts.recovery.saves.keep(request)
        if request.get("depart") and not script.state.is_in(Phase.DEPARTING):
            self._depart()

    def _exchanged(self) -> None:
        script, buffers, accidents = self._script, self._tensors.buffers, self._parts.accidents
        if self._parts.equal_steps:
            self._parts.equal_steps.wait()
        buffers.withholds_statistics &= accidents.is_retired
        if self._has_said_set_aside and not accidents.is_set_aside:
            self._say(is_set_aside=False)
        if accidents.needs_rest and not script.ended:
            buffers.withholds_statistics = self._parts.screen.withdraw()
            if not self._has_said_set_aside:
                self._say(is_set_aside=True)
            if not accidents.rest():
                self._leave(f"it was set aside, and had another bad update at step {script.position.step}")

    def _say(self, is_set_aside: bool) -> None:
        """Writes to the script's own output, because the run's warnings appear only on the first machine."""
        self._has_said_set_aside, sites = is_set_aside, self._script.sites
        name = sites.own_name() if sites else "this machine"
        print((SET_ASIDE if is_set_aside else READMITTED).format(name), file=sys.stderr)
