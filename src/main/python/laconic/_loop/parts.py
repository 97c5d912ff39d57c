"""Makes the parts that a loop needs from its start on, and connects them with each other. No part knows the loop."""

from __future__ import annotations

from collections.abc import Callable

from laconic._channel.deal_channel import DealChannel
from laconic._checks.merge_check import MergeCheck
from laconic._checks.reservation import Reservation
from laconic._checks.script_checks import ScriptChecks
from laconic._checks.start_comparison import StartComparison
from laconic._checks.step_check import StepCheck
from laconic._exchange.second_moments import SecondMoments
from laconic._loop.connected_script import ConnectedScript
from laconic._loop.tensors import Tensors
from laconic._pace.common_moments import FACTORS_MAX, CommonMoments
from laconic._pace.equal_steps import EqualSteps
from laconic._pace.lanes import Lanes
from laconic._pace.own_pace import OwnPace
from laconic._pace.rate_comparison import RateComparison
from laconic._pace.schedules import Schedules
from laconic._pace.site_schedules import SiteSchedules
from laconic._pace.timeline import Timeline
from laconic._recovery import site_state
from laconic._recovery.accidents import Accidents
from laconic._recovery.health import Health
from laconic._recovery.healthy_rates import HealthyRates
from laconic._recovery.loop_parts import LoopParts
from laconic._recovery.recovery import Recovery
from laconic._recovery.screen import Screen
from laconic._recovery.sizes import NAMES, Gauge, Yardstick
from laconic._rounds.buffer_rounds import BufferRounds
from laconic._rounds.common_model import CommonModel, Weights
from laconic._rounds.meetings import Meetings
from laconic._rounds.rounds import WARM_UP_ROUNDS, Events, Rounds
from laconic._rounds.token_weights import TokenWeights
from laconic.errors import UsageError


class Parts:
    def __init__(
        self,
        script: ConnectedScript,
        tensors: Tensors,
        events_of: Callable[[Parts], Events],
        final_weights: Weights,
    ) -> None:
        """events_of: makes the callbacks of the rounds. Only these callbacks may read the parts."""
        self._script, self._tensors = script, tensors
        self.pace: OwnPace | None = None  # None unless steps are dealt to this worker, from `begin_pace` on
        self.equal_steps: EqualSteps | None = None  # in place of a pace
        self.events = events_of(self)
        self._make_rounds(final_weights)
        yardsticks = {name: Yardstick() for name in NAMES}
        self.healthy_rates = HealthyRates()
        self.recovery = self._make_recovery(yardsticks)
        second = SecondMoments(tensors.trained, tensors.exchange.copies.masters)
        self.exchanged_ids = second.places
        self._make_screen(yardsticks)
        self._make_checks()
        self.moments = self._make_common_moments(second)

    def _make_rounds(self, final_weights: Weights) -> None:
        script, exchange, buffers = self._script, self._tensors.exchange, self._tensors.buffers
        connection, peers, evaluate = script.connection, script.peers, script.settings.evaluate
        peers.devices = exchange.trained.devices()
        peers.sharded_topics = ("moments", "older", "digests") if exchange.trained.is_sharded else ()
        self.rounds = Rounds(connection, exchange, self.events)
        if script.sites and script.sharing.dealt_to:
            self.rounds.warm_up_rounds = WARM_UP_ROUNDS
        self.buffer_rounds = BufferRounds(connection, self.rounds, buffers, exchange.copies, evaluate is not None)
        self.buffer_rounds.only_at_end = self._tensors.unnamed_mirrors
        peers.topics["tensors"] = self.buffer_rounds.reply
        self.meetings = Meetings(connection, peers, self.rounds, self.buffer_rounds, script.position)
        self.tokens = TokenWeights(connection, peers, self.rounds, self.meetings)
        site = script.sites.own_name if script.sites else str
        self.common = CommonModel(
            connection, self.rounds, exchange, script.model, buffers, self._tensors.late, evaluate, site, final_weights
        )

    def _make_recovery(self, yardsticks: dict[str, Yardstick]) -> Recovery:
        script = self._script
        return Recovery(
            LoopParts(
                script.connection,
                script.peers,
                self.rounds,
                self.meetings,
                script.position,
                script.objects,
                self._tensors.buffers,
                self._tensors.late,
                self.buffer_rounds,
                self._tensors.exchange.copies,
                script.admission,
                script.multiples,
                yardsticks,
                self.healthy_rates,
                script.figures,
                script.statistics,
                script.sites,
                self._find_kept(),
                script.settings.why_no_return,
                script.plan,
                script.status,
            )
        )

    def _find_kept(self) -> list[str] | None:
        """The objects of `state=` that no peer gets. None if a peer gets all, and the moments too."""
        gate, objects = self._script.gate, self._script.objects
        if gate:
            gate.shared.kept = site_state.own_objects(objects, gate.shared.has_trainer)
            return gate.shared.kept
        return site_state.own_modules(objects) or None if self._script.sharing.split == "own" else None

    def _make_screen(self, yardsticks: dict[str, Yardstick]) -> None:
        script, exchange, buffers = self._script, self._tensors.exchange, self._tensors.buffers
        self.health = Health(exchange, script.objects, buffers, self._tensors.averages)
        self.gauge = Gauge(exchange.motion, script.objects, buffers, script.logged, self.exchanged_ids, self.tokens)
        self.screen = Screen(
            script.connection,
            script.peers,
            self.rounds,
            exchange,
            self.gauge,
            yardsticks,
            script.position,
            is_site=bool(script.sites),
            is_wanted=script.settings.screens,
        )
        self.accidents = Accidents(
            script.connection, self.rounds, self.health, self.screen, self.recovery.saves.last_saved, script.position
        )

    def _make_checks(self) -> None:
        script, trained, buffers = self._script, self._tensors.trained, self._tensors.buffers
        connection, peers, sites = script.connection, script.peers, script.sites
        self.start_comparison = StartComparison(connection, peers, buffers, sites is not None)
        self.script_checks = ScriptChecks(connection, script.objects, buffers, script.interface)
        self.reservation = Reservation(connection, trained, is_site=bool(sites))
        self.merge_check, self.step_check = MergeCheck(trained), StepCheck(trained)
        self.rate_comparison = RateComparison(connection, peers, sites, script.objects, self.exchanged_ids)

    def _make_common_moments(self, second: SecondMoments) -> CommonMoments | None:
        """None unless several sites share their moments."""
        script, sites = self._script, self._script.sites
        if not (sites and script.gate and script.sharing.dealt_to and sites.options.share_moments):
            return None
        if second.size > FACTORS_MAX:
            raise UsageError(
                f"the sites cannot share the second moments of {second.size} rows and columns, "
                f"because at most {FACTORS_MAX} can travel: pass share_moments=False"
            )
        script.gate.shared.bytes_of_moments = 1 + second.size
        return CommonMoments(script.connection, self.rounds, sites, script.objects, second, self._tensors.trained.size)

    def begin_pace(self, deals: DealChannel | None) -> None:
        """Connects the parts to the dealer. deals: None for a single worker, and in a group's followers."""
        script, connection, position = self._script, self._script.connection, self._script.position
        self.screen.channel = deals
        if not script.sharing.dealt_to:
            self.equal_steps = EqualSteps(connection, self.rounds, deals, lambda: position.step - self.meetings.surplus)
            return
        of_sites = (
            SiteSchedules(connection, script.peers, script.sites, script.status, self.exchanged_ids)
            if script.sites
            else None
        )
        schedules = Schedules(script.objects, connection.warn_once, of_sites)
        timeline = Timeline(position, schedules, self._tensors.averages, connection.warn_once)
        lanes = Lanes(connection, self.rounds, deals, lambda: script.status.position(position.step))
        lanes.sites, lanes.before_suspect = script.sites, self.accidents.before_suspect
        self.accidents.lanes = lanes
        self._tensors.late.dealt_step = timeline.step_of_batch
        self.pace = OwnPace(lanes, timeline, position)
        self.recovery.snapshots.follow(self.pace)
