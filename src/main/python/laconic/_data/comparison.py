"""Compares the workers' data at a loader's first use, to decide whether they split its batches or each has its own."""

from __future__ import annotations

import hashlib
import math
import os
from collections.abc import Callable, Hashable, Iterator, Mapping
from itertools import chain, islice
from typing import Any

import numpy as np
import torch

from laconic import _device
from laconic._data.generators import RandomStream
from laconic._data.loaders import length
from laconic._data.rows import generator
from laconic._data.shard import Consecutive, FixedRows, Sampled, Shard, Stream, Whole
from laconic.errors import UsageError

ROWS = 16
FIELDS = 8
LOADERS = 8
"""At most this many loaders of different lengths are compared. A script may make a new one for each epoch."""

RUNS, BATCHES, BYTES = 16, 4096, 2**28
"""Limits of the search for repeated batches: the runs of equal batches, the batches, and the bytes that it reads."""

TOLERANCE = 1e-4
"""The relative tolerance for sums of floats, because other CPUs may round differently."""

OWN = "set problem.split = own if each worker has data of its own"

Verdict = dict[str, Any]
"""`signatures` of all workers' loaders, whether each has its `own` batches, the `longest` of these, and sample `rows`.

`repeats` is that of `Shard`. `of_group` is a signature that groups of any size have. Older states lack both.
"""

Facts = dict[str, Any]
"""A loader's `count` of rows, its `batches`, its `batch_size`, and sample `rows`. An unknown value is None.

With `pace="own"` also the worker's `processes`, and what they take together: `group_batches` of `group_batch_size`
rows.
"""

Opening = tuple[Any, int]
"""A summary of a loader's first batches, and how often in a row the loader gives each batch."""


class DataComparison:
    """Decides how a loader is shared. All workers reach the same verdict."""

    def __init__(
        self, gather: Callable[[str, Any], list[Any]], warn: Callable[[str], None], from_leader: Callable[[Any], Any]
    ) -> None:
        """gather: returns all workers' values for a key, with None for a worker that has none.

        from_leader: calls a function in the worker's first process, and gives all processes its result.
        """
        self._gather, self._warn, self._from_leader = gather, warn, from_leader

    def agreed_shard(self, shard: Shard, verdicts: list[Verdict]) -> Shard:
        """The shard to use. verdicts: of the run so far.

        They are in the checkpoint, so a restarted worker follows them too.
        """
        if shard.sharing.workers == 1:
            return shard
        if isinstance(shard, Stream):  # Reading may consume a stream, so the pass itself supplies the first batches.
            shard.differs = lambda batches: bool(
                self._followed(shard, verdicts, lambda: _stream_opening(batches))["own"]
            )
            return shard
        verdict = self._followed(shard, verdicts, lambda: _sampler_opening(shard))
        if not verdict["own"]:
            return shard
        whole = Whole(shard.loader, shard.inner, shard.sharing)
        whole.longest = verdict["longest"]
        return whole

    def _followed(self, shard: Shard, verdicts: list[Verdict], opening: Callable[[], Opening]) -> Verdict:
        verdict = self._verdict(shard, verdicts, opening)
        shard.repeats = verdict.get("repeats")
        return verdict

    def _verdict(self, shard: Shard, verdicts: list[Verdict], opening: Callable[[], Opening]) -> Verdict:
        signature = f"{type(shard).__name__} {length(shard.loader)} {length(_rows_of(shard))}"
        of_group = f"{type(shard).__name__} {shard.count()} {length(_rows_of(shard))}" if shard.sharing.dealt_to else ""
        known = next(
            (
                verdict
                for verdict in verdicts
                if signature in verdict["signatures"] or of_group == verdict.get("of_group")
            ),
            None,
        )
        if known:
            return known
        if len(verdicts) == LOADERS:
            own = isinstance(shard, Whole) or verdicts[-1]["own"] and not isinstance(shard, FixedRows)
            return {"own": own, "longest": None, "repeats": verdicts[-1].get("repeats")}
        found = opening()  # in all processes, because a sampler may count its passes
        first, repeats = self._from_leader(lambda: found) if shard.sharing.processes > 1 else found
        mine = {"signature": signature, **facts_of(shard), "first": first, "repeats": repeats}
        facts = {k: each for k, each in enumerate(self._gather(f"data {len(verdicts)}", mine)) if each}
        verdicts.append(
            {**self._decide(shard, mine, facts or {shard.sharing.worker: mine}), "of_group": of_group or None}
        )
        return verdicts[-1]

    def _decide(self, shard: Shard, mine: dict[str, Any], facts: dict[int, dict[str, Any]]) -> Verdict:
        lowest, reference = min(facts.items())
        own = isinstance(shard, Whole)
        if not own:
            for worker, each in {**facts, shard.sharing.worker: mine}.items():
                _check_rows(lowest, reference, worker, each, bool(shard.sharing.dealt_to))
            own = not all(_begin_alike(reference, each) for each in facts.values())
            if own and shard.sharing.dealt_to:
                raise UsageError(
                    'the workers\' loaders begin with different batches, so pace="own" cannot deal them: '
                    "seed what orders them"
                )
            if own:
                self._warn(
                    f"The workers' {'streams' if isinstance(shard, Stream) else 'samplers'} begin with different "
                    "batches, so Laconic does not share them: each worker trains on all that its loader gives. "
                    "If the script shares the data itself, say so with problem.split = own. If not, "
                    "seed what orders them."
                )
            elif not _begin_alike(reference, mine):
                raise UsageError(
                    f"the loader of worker {shard.sharing.worker} begins otherwise than that of worker {lowest}: {OWN}"
                )
        lengths = [each["batches"] for each in facts.values() if each["batches"]]
        if own and not isinstance(shard, Stream) and lengths and max(lengths) > 1.1 * min(lengths) + 1:
            self._warn(
                f"The workers' loaders have {min(lengths)} to {max(lengths)} batches. "
                f"Every worker takes {max(lengths)} in each pass, so the shorter loaders start again."
            )
        signatures = sorted({each["signature"] for each in [mine, *facts.values()]})
        repeats = reference["repeats"] if all("repeats" in each for each in facts.values()) else None
        longest = max(lengths, default=None)
        return {"signatures": signatures, "own": own, "longest": longest, "rows": reference["rows"], "repeats": repeats}


def facts_of(shard: Shard, with_rows: bool = True) -> Facts:
    count = (
        length(shard.inner.dataset) if isinstance(shard, Whole) and shard.inner is not None else length(_rows_of(shard))
    )
    size, processes = shard.batch_size(), shard.sharing.dealt_to * shard.sharing.processes
    of_group = (
        {"processes": processes, "group_batches": shard.count(), "group_batch_size": size and size * processes}
        if processes
        else {}
    )
    return {
        "batches": length(shard.loader),
        "count": count,
        "batch_size": size,
        "rows": _sample(shard) if with_rows else {},
        **of_group,
    }


def _groups_differ(one: Facts, other: Facts) -> bool:
    return "processes" in one and "processes" in other and one["processes"] != other["processes"]


def _begin_alike(one: Facts, other: Facts) -> bool:
    return _groups_differ(one, other) or _close(one["first"], other["first"])


def difference(one: Facts, other: Facts, who: str, other_who: str, sizes: bool = True) -> str | None:
    """The first difference of two loaders, as a clause. sizes: whether they must make the same batches of their
    rows."""
    batches = {"batch_size": "a batch size of {}", "batches": "{} batches"}
    if _groups_differ(one, other):
        batches = {
            "group_batch_size": "batches of {} rows in all its processes together",
            "group_batches": "{} batches for each process",
        }
    nouns = {"count": "{} rows", **batches, "accumulation": "an accumulation of {}"}
    for key in nouns if sizes else ["count"]:
        if key in one and key in other and one[key] != other[key]:
            return f"{other_who} has {nouns[key].format(other[key])} and {who} has {one[key]}"
    row = next(
        (key for key in one["rows"] if key in other["rows"] and not _close(one["rows"][key], other["rows"][key])), None
    )
    return row and f"row {row} of {who} is not that of {other_who}"


def _check_rows(worker: int, facts: Facts, other: int, others: Facts, is_dealt: bool) -> None:
    if found := difference(others, facts, f"worker {other}", f"worker {worker}", sizes=False):
        remedy = "give all workers the same data, and seed what draws or orders them with one seed"
        raise UsageError(f"the workers' data differ: {found}; {remedy}" + f"; {OWN}" * (not is_dealt))
    if found := difference(others, facts, f"worker {other}", f"worker {worker}", sizes=is_dealt):
        remedy = "on a machine with less memory, split each batch inside the step"
        remedy = (
            "divide one batch size by the number of the worker's processes" if _groups_differ(facts, others) else remedy
        )
        raise UsageError(f'{found}, and pace="own" deals equal batches: {remedy}')


def _rows_of(shard: Shard) -> Any:
    """The indexable data behind a shard, which must be equal in all workers; None if it has none."""
    return (
        shard.inner.dataset if isinstance(shard, Sampled) else shard.loader if isinstance(shard, Consecutive) else None
    )


def _sample(shard: Shard) -> dict[str, Any]:
    """Summaries of sample rows. A field that differs between two readings counts as augmented, and is left out."""
    data = _rows_of(shard)
    if not length(data):
        return {}
    numbers = sorted(set(generator(0).randint(len(data), size=ROWS).tolist()))
    readings = []
    for _ in range(2):
        with RandomStream(("rows",), accelerators=False):  # GPUs of two types draw different numbers from one seed.
            try:
                readings.append([_summaries(data[number]) for number in numbers])
            except (LookupError, TypeError, NotImplementedError):  # Its sampler gives it other keys than row numbers.
                return {}
    augmented = {at for a, b in zip(*readings) for at in range(FIELDS) if not _close(a[at : at + 1], b[at : at + 1])}
    return {
        str(number): [None if at in augmented else field for at, field in enumerate(row)]
        for number, row in zip(numbers, readings[0])
    }


def _sampler_opening(shard: Shard) -> Opening:
    """The sampler's first batches under a common seed. The summary is None if there is nothing to compare."""
    if not isinstance(shard, Sampled) or isinstance(shard, FixedRows) or isinstance(shard.sampler(), Iterator):
        return None, 1
    batches = shard.common(shard.sampler(), ("order",))
    first = list(islice(batches, shard.sharing.workers))
    return _summaries(first), _repeats(chain(first, batches))


def _stream_opening(batches: Iterator[Any]) -> Opening:
    first = next(batches)
    return _summaries(first), _repeats(chain([first], batches))


def _repeats(batches: Iterator[Any]) -> int:
    """How often in a row each batch comes: 3 for a a a b b b. It is 1 if all batches are equal.

    Two different batches at the start end the search, so an ordinary loader is not read ahead.
    """
    starts, previous, size = [], None, 0
    for at, batch in enumerate(islice(batches, BATCHES)):
        fields = list(fields_of(batch))
        content = [
            _summary(each) or (each if isinstance(each, Hashable) and not torch.is_tensor(each) else object())
            for each in fields
        ]
        if content != previous:
            starts.append(at)
        previous, size = content, size + sum(getattr(each, "nbytes", 0) for each in fields)
        if math.gcd(*starts) == 1 or len(starts) > RUNS or size > BYTES:
            break
    return math.gcd(*starts) or 1


def _summaries(row: Any) -> list[Any]:
    """A few numbers for each field of a row or batch."""
    return [_summary(field) for field in islice(fields_of(row), FIELDS)]


def fields_of(value: Any) -> Iterator[Any]:
    if isinstance(value, Mapping):
        value = tuple(value.values())
    if isinstance(value, (list, tuple)) and not (isinstance(value, list) and all(type(each) is int for each in value)):
        for part in value:
            yield from fields_of(part)
    else:
        yield value


def _summary(field: Any) -> Any:
    """A hash for integers and strings, two sums for floats, and None for other types."""
    if isinstance(field, str):
        return None if os.path.isabs(field) else _digest(field.encode(errors="replace"))  # Paths differ by machine.
    if isinstance(field, torch.Tensor):
        if field.layout != torch.strided or field.is_nested or field.is_quantized:
            return None
        field = _device.to_host(field)
        field = field.double() if field.is_floating_point() else field
    elif not isinstance(field, (list, int, float, np.generic)) and not hasattr(field, "__array_interface__"):
        return None
    if (array := np.asarray(field)).dtype.kind in "iub":
        return _digest(array.astype("<i8").tobytes())
    if array.dtype.kind != "f":
        return None
    numbers = np.nan_to_num(array.astype(np.float64).ravel(), posinf=0, neginf=0)
    return {"sum": float(numbers @ np.linspace(1, 2, numbers.size)), "size": float(np.abs(numbers).sum())}


def _digest(data: bytes) -> str:
    return hashlib.blake2b(data, digest_size=6).hexdigest()


def _close(a: Any, b: Any) -> bool:
    if a is None or b is None:
        return True
    if isinstance(a, list) and isinstance(b, list):
        return all(map(_close, a, b))
    if isinstance(a, dict) and isinstance(b, dict):
        return all(math.isclose(a[key], b[key], rel_tol=0, abs_tol=TOLERANCE * a["size"]) for key in a)
    return bool(a == b)
