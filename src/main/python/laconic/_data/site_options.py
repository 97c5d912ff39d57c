"""What a script with `data="own"` says of its site."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import NamedTuple

from laconic.errors import UsageError

NAME_MAX = 40


class SiteOptions(NamedTuple):
    """The arguments of `laconic.sync` with these names."""

    site: str | None = None
    weights: str | float = "rows"
    local: Sequence[str] = ()
    share_moments: bool = True
    all_sites: bool = True

    def checked(self, data: object) -> SiteOptions | None:
        """None for common data."""
        if data not in ("common", "own"):
            raise UsageError(f'data is {data!r}: it must be "own" or "common"')
        is_number = (
            isinstance(self.weights, (int, float))
            and not isinstance(self.weights, bool)
            and 0 < self.weights < math.inf
        )
        is_name = isinstance(self.site, str) and 0 < len(self.site) <= NAME_MAX and self.site.isprintable()
        allowed = {
            "site": (self.site is None or is_name, f"a name of 1 to {NAME_MAX} characters"),
            "weights": (is_number or self.weights in ("rows", "sites"), '"rows", "sites" or a positive number'),
            "local": (
                isinstance(self.local, (list, tuple)) and all(isinstance(each, str) for each in self.local),
                'a list such as ["head.*"]',
            ),
            "share_moments": (isinstance(self.share_moments, bool), "True or False"),
            "all_sites": (isinstance(self.all_sites, bool), "True or False"),
        }
        for name, value in self._asdict().items():
            if not allowed[name][0]:
                raise UsageError(f"{name} is {value!r}: it must be {allowed[name][1]}")
            if data != "own" and value not in (self._field_defaults[name], []):
                raise UsageError(f'{name}={value!r} needs data="own"')
        return self if data == "own" else None
