"""Implements `laconic.pooled_statistics` at a site.

The model is trained with the scaling of the run's start. So the results are part of each saved state, and a site that
restarts, has more rows or is new gets these results again.
"""

from __future__ import annotations

from typing import Any

import numpy as np

from laconic._data.column_summary import CALL, Summary, pooled
from laconic._pace.sites import Sites
from laconic._rounds.connection import Connection
from laconic._rounds.peers import Peers
from laconic.errors import UsageError

Encoded = dict[str, Any]
"""A summary's `shape`, and each of its fields as a flat list."""


class PooledStatistics:
    def __init__(self, connection: Connection, peers: Peers) -> None:
        self._connection, self._peers = connection, peers
        self.results: dict[str, Encoded] = {}  # by the call's number; a saved state has them
        self.has_stepped = False
        self._calls = 0

    def of(self, own: Summary, sites: Sites | None) -> Summary:
        if not sites:
            if self._connection.sharing.split == "own":
                raise UsageError(f'{CALL} pools the rows of sites: write data="own" in place of problem.split = own')
            return own  # Each worker has all rows.
        if self.has_stepped:
            raise UsageError(f"{CALL} comes after a step: call it before the training loop")
        self._calls += 1
        call, name = str(self._calls), sites.own_name()
        if call not in self.results:
            self.results[call] = self._gathered(f"statistics {call}", {"site": name, "own": _encoded(own)})
        # for a site that has got no saved state
        self._peers.publish(f"statistics {call}", {"site": name, "pooled": self.results[call]})
        if self.results[call]["shape"] != list(own.means.shape):
            raise UsageError(
                f"{CALL} got {_columns(own.means.shape)} at {name}, and the run began with "
                f"{_columns(self.results[call]['shape'])}: set that back, or begin a new run"
            )
        return _decoded(self.results[call])

    def _gathered(self, key: str, own: dict[str, Any]) -> Encoded:
        found = [each for each in self._peers.gather(key, own) if each]
        if earlier := [each["pooled"] for each in found if "pooled" in each]:
            return dict(earlier[0])
        if len(found) < self._connection.sharing.workers:
            raise UsageError(
                f"{CALL} needs all {self._connection.sharing.workers} sites, and has heard only from "
                f"{', '.join(each['site'] for each in found or [own])}: call it at every site, before the training loop"
            )
        if len({tuple(each["own"]["shape"]) for each in found}) > 1:
            widths = ", ".join(f"{_columns(each['own']['shape'])} at {each['site']}" for each in found)
            raise UsageError(f"{CALL} got {widths}: give all sites the same columns, with NaN for missing values")
        summary = pooled([_decoded(each["own"]) for each in found])
        if empty := np.flatnonzero(summary.counts == 0).tolist():
            self._connection.warn(
                f"No site has a value in {len(empty)} of the columns of {CALL}, first in column {empty[0]}. "
                "Such a column has the mean 0 and the deviation 1."
            )
        return _encoded(summary)


def _encoded(summary: Summary) -> Encoded:
    fields = {name: np.ravel(each).tolist() for name, each in summary._asdict().items()}
    return {"shape": list(summary.means.shape), **fields}


def _decoded(encoded: Encoded) -> Summary:
    return Summary(*(np.array(encoded[name], np.float64).reshape(encoded["shape"]) for name in Summary._fields))


def _columns(shape: Any) -> str:
    return f"{' × '.join(map(str, shape))} columns" if len(shape) else "single numbers"
