"""Orders the batches of all sites as one pass over their pooled rows: `data="own"`.

Sites A and B with 4 and 2 batches give the pass A B A A B A. A number is a place in that pass. `Shares.java` has the
same order.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain, count, islice
from typing import Any, NamedTuple

from laconic._data.shard import Address, Shard

ELSEWHERE = object()
"""Stands for a batch of another site."""


class Shares(NamedTuple):
    site: int  # this one's index
    counts: list[int]  # each site's numbers in a pass. A pass without a length repeats this order

    def number(self, own: int) -> int:
        """Of this site's batch with that index.

        Batch j of n has the time (j + ½) / n, and the lower site wins a tie.
        """
        return self.earlier(own, self.counts[self.site])

    def earlier(self, own: int, of: int) -> int:
        """How many numbers come before that batch, if this site has so many batches."""
        return sum(
            ((2 * own + 1) * each + of - (site >= self.site)) // (2 * of) for site, each in enumerate(self.counts)
        )

    def before(self, number: int) -> int:
        """How many lower numbers this site has."""
        own = max(0, (number - len(self.counts)) * self.counts[self.site] // sum(self.counts))
        return next(each for each in count(own) if self.number(each) >= number)

    def following(self, number: int) -> int:
        """This site's lowest number from that one on."""
        return self.number(self.before(number))

    def ticks(self, number: int) -> int:
        """How many lower numbers the largest site has."""
        return self._replace(site=self.counts.index(max(self.counts))).before(number)


class Pooled(Shard):
    """A site's loader as a part of the pooled pass. A site whose share exceeds its loader starts that loader again."""

    def __init__(self, own: Shard, shares: Shares, together: int) -> None:
        """own: splits the loader only among the site's processes. together: the batches of a number, which a trainer
        accumulates."""
        super().__init__(own.loader, own.inner, own.sharing)
        self.own, self.shares, self.repeats = own, shares, together

    def count(self) -> int | None:
        return self.own.count() and sum(self.shares.counts) * self._together()

    def batches(self, address: Address, skip: int = 0, exactly: bool = False) -> Iterator[Any]:
        assert self.pick
        items = self._spread(address)
        return self.pick(
            islice(chain(items, iter(lambda: ELSEWHERE, None)), self.count()) if self.count() else items,
            self._together(),
        )

    def _spread(self, address: Address) -> Iterator[Any]:
        together, length, share, at = self._together(), self.own.count(), self.shares.counts[self.shares.site], 0
        passes = -(-share * together // length) if length and share > -(-length // together) else 1
        batches = chain.from_iterable(self.own.batches((*address, k)) for k in range(passes))
        for own in range(share) if length else count():
            number = self.shares.number(own)
            yield from [ELSEWHERE] * ((number - at) * together)
            group, at = list(islice(batches, together)), number + 1
            if not group:
                return
            yield from group + [ELSEWHERE] * (together - len(group))
