"""Makes the optimizers of several sites act as one: with one schedule, one rate, and common second moments."""

from __future__ import annotations

from laconic._exchange.exchange import Exchange
from laconic._exchange.second_moments import SecondMoments
from laconic._pace.common_moments import CommonMoments
from laconic._pace.site_rates import SiteRates
from laconic._pace.site_schedules import SiteSchedules
from laconic._pace.sites import Sites
from laconic._rounds.connection import Connection
from laconic._rounds.peers import Peers
from laconic._rounds.rounds import Rounds
from laconic._rounds.status import Status
from laconic._script.saved_objects import SavedObjects


class SiteOptimizers:
    def __init__(self, connection: Connection, peers: Peers, rounds: Rounds, sites: Sites, status: Status, objects: SavedObjects, exchange: Exchange) -> None:
        second = SecondMoments(exchange.trained, exchange.copies.masters)
        self.schedules = SiteSchedules(connection, peers, sites, status, second.places)
        self._rounds, self._rates = rounds, SiteRates(connection, peers, sites, objects, second.places)
        self._moments = CommonMoments(connection, rounds, sites, objects, second, exchange.trained.size) if sites.options.share_moments else None

    def count_step(self, position: int) -> None:
        self._rates.count_step(position)
        if self._moments:
            self._moments.count_step()

    def before_report(self) -> None:
        if self._moments:
            self._moments.take()

    def on_merge(self, position: int) -> None:
        self._rates.compare(position)
        if self._moments:
            self._moments.post()

    def on_end(self, position: int) -> None:
        self._rounds.merge()
        self._rates.compare(position, is_last=True)
