"""The parts that a script has from its connection on, before its training starts."""

from __future__ import annotations

import os
from collections.abc import Mapping
from functools import partial
from typing import Any

from laconic._channel.channel import Channel
from laconic._channel.protocol import check
from laconic._checks.first_steps import FirstSteps
from laconic._checks.plan_comparison import PlanComparison
from laconic._data.admission import Admission
from laconic._data.sharing import Sharing
from laconic._data.site_options import SiteOptions
from laconic._gate.shared import Shared
from laconic._gate.site_gate import SiteGate
from laconic._loop.settings import LoopSettings
from laconic._pace.figures import Figures
from laconic._pace.multiples import Multiples
from laconic._pace.pooled_statistics import PooledStatistics
from laconic._pace.sites import Sites
from laconic._rounds.connection import Connection
from laconic._rounds.logged_metrics import LoggedMetrics
from laconic._rounds.logged_numbers import TOO_MANY, Values
from laconic._rounds.peers import Peers
from laconic._rounds.status import Status
from laconic._rounds.worker_state import Phase
from laconic._script.position import Position
from laconic._script.saved_objects import SavedObjects
from laconic._script.script_model import ScriptModel
from laconic.errors import UsageError


class ConnectedScript:
    """Refuses settings that contradict the experiment. A script may shard its loaders and log numbers from here on."""

    def __init__(self, channel: Channel, model: Any, objects: Mapping[str, Any] | None, settings: LoopSettings) -> None:
        self.channel, self.settings = channel, settings
        self.connection = connection = Connection(channel)
        self.warn, self.fail, self.reporting_errors = connection.warn, connection.fail, connection.reporting_errors
        self.state, self.peers, self.position = connection.state, Peers(connection), Position()
        self.logged, self.status = LoggedMetrics(), Status()
        self.multiples, self.first_steps = Multiples(), FirstSteps(connection, self.peers)
        self.figures, self.statistics = Figures(connection), PooledStatistics(connection, self.peers)
        self.plan = PlanComparison(connection, self.peers)
        self.admission = Admission(
            partial(self.peers.publish, "loaders"), partial(self.peers.of_others, "loaders"), self.warn
        )
        with self.reporting_errors():
            check(connection.begin["protocol"])
            if not connection.begin["steps"]:
                raise UsageError(
                    f"{self.interface} needs local.steps in the experiment, such as local.steps = 16: "
                    "after so many steps the workers' models meet"
                )
            self.script_model, self.objects = ScriptModel(model), SavedObjects(objects)
            self.model = self.script_model.module
        self.sites: Sites | None = None  # with `data="own"`
        self.gate: SiteGate | None = None  # likewise
        if settings.site:
            self._take_own_data(settings.site)
        elif settings.own_pace:
            self._take_own_pace()

    @property
    def interface(self) -> str:
        return self.settings.interface

    @property
    def sharing(self) -> Sharing:
        return self.connection.sharing

    @property
    def started(self) -> bool:
        return not self.state.is_in(Phase.CONNECTED)

    @property
    def ended(self) -> bool:
        return self.connection.ended

    def _take_own_pace(self) -> None:
        """A worker that is alone takes all steps as it is."""
        if self.sharing.split != "shuffled":
            self.fail(
                UsageError(
                    f'pace="own" contradicts problem.split = {self.sharing.split}, '
                    "because the model would follow the fastest machine's rows: leave one of them out, "
                    'or write data="own" for sites with rows of their own'
                )
            )
        self.connection.sharing = self.sharing._replace(dealt_to=int(self.sharing.workers > 1))

    def _take_own_data(self, site: SiteOptions) -> None:
        shared = Shared(self.model, self.objects, has_trainer=self.interface == "laconic.prepare")
        self.gate = self.channel.gate = SiteGate(shared)
        # From now on the JVM keeps the script's output and errors at this site.
        self.connection.tell({"own_data": True, **({"site_name": site.site} if site.site else {})})
        self.connection.site = site.site
        if self.sharing.split not in ("shuffled", "own"):
            self.fail(UsageError(f'data="own" contradicts problem.split = {self.sharing.split}: leave one of them out'))
        self.sites = self.figures.sites = Sites(site, self.connection, self.peers)
        self.connection.sharing = self.sharing._replace(split="own", dealt_to=int(self.sharing.workers > 1))

    def check_start(self) -> None:
        """Raises a `UsageError` if this script cannot train in the run."""
        sharing = self.sharing
        self.script_model.check(self.interface)
        if sharing.usual_processes and sharing.workers > 1 and not sharing.dealt_to:
            raise UsageError(
                f'without pace="own" each machine needs --processes-per-worker {sharing.usual_processes}, '
                "as the first has"
            )
        if os.environ.get("LACONIC_ELASTIC") and (self.sites or not sharing.dealt_to):
            raise UsageError(
                'an elastic run needs pace="own" and common data, or it would skip the rows of absent machines; '
                'add pace="own" to the script, or give the Helm chart --set elastic=false'
            )

    def tell_logged(self, values: Values) -> None:
        if values:  # The JVM also reads the lines after the run's end.
            self.channel.send({"progress": True, "logged": values})
        if self.logged.numbers.has_too_many:
            self.connection.warn_once(TOO_MANY)

    def flush_logged(self) -> None:
        """Sends what the script has logged since the last round. Of a group, only the first process does."""
        self.logged.fetch()
        self.tell_logged(self.logged.numbers.take())

    def report_position(self) -> None:
        """Sends the step and epoch between two rounds, as after a trainer's last evaluation."""
        self.connection.tell(self.status.position(self.position.step))
