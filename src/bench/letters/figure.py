"""The race as an SVG: for each link a bar for the best rival and one for Laconic, on one scale."""

from __future__ import annotations

from collections.abc import Iterator

from letters import results
from letters.record import Record
from letters.results import Result
from letters.terms import LINKS, LINKS_FOR_GPT2, SIDES, SPEEDS, TARGET, UNEQUAL

WIDTH, LEFT, LONGEST_BAR = 800, 190, 420
TOP, GROUP, BAR = 44, 60, 20
LACONIC, RIVAL = "#0072b2", "#b0b0b0"


def _bar(y: int, result: Result, scale: float) -> Iterator[str]:
    colour, weight = (LACONIC, "bold") if result.side == "laconic" else (RIVAL, "normal")
    low, high = (LEFT + scale * end(result.by_seed.values()) for end in (min, max))
    yield f'<rect x="{LEFT}" y="{y}" width="{scale * result.median:.1f}" height="{BAR}" fill="{colour}"/>'
    yield f'<path d="M{low:.1f} {y + BAR // 2}H{high:.1f}" stroke="#000" stroke-width="1.5"/>'
    label = f"{result.median:.0f} s, {SIDES[result.side]}" + (" (one seed)" if len(result.by_seed) == 1 else "")
    yield f'<text x="{high + 6:.1f}" y="{y + 14}" font-weight="{weight}">{label}</text>'


def svg(records: list[Record]) -> Iterator[str]:
    pairs = {link: (results.best_rival(records, link), results.laconic(records, link)) for link in LINKS}
    longest = max((max(each.by_seed.values()) for pair in pairs.values() for each in pair if each), default=1)
    height = TOP + GROUP * len(LINKS) + 14
    font = 'font-family="sans-serif" font-size="12"'
    yield f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" {font}>'
    yield f'<rect width="{WIDTH}" height="{height}" fill="#fff"/>'
    title = f"Time until four hosts have trained a small GPT to a test loss of {TARGET}"
    yield f'<text x="10" y="24" font-size="15" font-weight="bold">{title}</text>'
    for group, (link, pair) in enumerate(pairs.items()):
        y = TOP + group * GROUP
        yield f'<text x="10" y="{y + 17}" font-weight="bold">as {LINKS_FOR_GPT2[link]} for GPT-2</text>'
        detail = "speeds " + ", ".join(map(str, SPEEDS)) if link == UNEQUAL else f"{link} bits a parameter and step"
        yield f'<text x="10" y="{y + 33}" font-size="11" fill="#555">{detail}</text>'
        for place, result in enumerate(pair):
            if result:
                yield from _bar(y + place * (BAR + 2), result, LONGEST_BAR / longest)
    legend = "Grey: the best of four rivals. Bars are medians of three seeds, lines their range."
    yield f'<text x="{LEFT}" y="{height - 10}" font-size="11" fill="#555">{legend}</text>'
    yield "</svg>"
