"""Loss against bytes as an SVG, with a panel for each comparison and a point for each side."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping

from worth.plot import ticks

from methods.sides import DIVERGED, Outcome

PANEL, HEIGHT = 400, 400
LEFT, RIGHT, TOP, BOTTOM = 56, 388, 44, 340
LETTER, LINE = 7, 13
"""The width of a label's letter, and a label's height."""

CROWD = 80
"""The labels of points that are closer than this would overlap in one row."""

GREY, BLUE, ORANGE = "#777777", "#0072b2", "#d55e00"
COLOURS = {"auto": ORANGE, "all-reduce": GREY, "sgd": GREY, "diloco": GREY, "sparseloco": GREY}


def _points(places: Mapping[str, tuple[float, float]]) -> Iterator[str]:
    """The label of a point in a crowd stands below the crowd, with a line to its point."""
    labels: list[tuple[float, float]] = []
    for name, (x, y) in sorted(places.items(), key=lambda each: -each[1][0]):
        colour, width = COLOURS.get(name, BLUE), LETTER * len(name)
        column, row = (x + 8 if x + 8 + width < RIGHT else x - 8 - width), y
        while any(abs(at - x) < CROWD and abs(other - row) < LINE for at, other in labels):
            row += LINE
        labels.append((x, row))
        if row != y:
            yield f'<path d="M{x} {y}V{row:.1f}h{6 if column > x else -6}" stroke="{colour}" fill="none"/>'
        yield f'<circle cx="{x}" cy="{y}" r="4" fill="{colour}"/>'
        place = f'x="{column:.1f}"' if column > x else f'x="{x - 8:.1f}" text-anchor="end"'
        yield f'<text {place} y="{row + 4:.1f}" fill="{colour}">{name}</text>'


def _panel(title: str, sides: Mapping[str, Outcome]) -> Iterator[str]:
    """A side without bytes is a level line. A side that has diverged is left out."""
    sides = {name: each for name, each in sides.items() if each.loss < DIVERGED}
    points = {name: (math.log10(each.up + each.down), each.loss) for name, each in sides.items() if each.up}
    least, most = (math.floor(end(power for power, _ in points.values())) for end in (min, max))
    losses = ticks(*(end(each.loss for each in sides.values()) for end in (min, max)))

    def x(power: float) -> float:
        return round(LEFT + (RIGHT - LEFT) * (power - least) / (most + 1 - least), 1)

    def y(loss: float) -> float:
        return round(BOTTOM - (BOTTOM - TOP) * (loss - losses[0]) / (losses[-1] - losses[0]), 1)

    yield f'<text x="{LEFT}" y="24" font-size="14" font-weight="bold">{title}</text>'
    yield f'<text transform="translate(14 {(TOP + BOTTOM) / 2}) rotate(-90)" text-anchor="middle">test loss</text>'
    yield f'<text x="{(LEFT + RIGHT) / 2}" y="{BOTTOM + 40}" text-anchor="middle">megabytes, both directions</text>'
    for loss in losses:
        yield f'<path d="M{LEFT} {y(loss)}H{RIGHT}" stroke="#e4e4e4"/>'
        yield f'<text x="{LEFT - 6}" y="{y(loss)}" dy="4" text-anchor="end">{loss:.2f}</text>'
    for decade in range(least, most + 2):
        anchor = "end" if decade > most else "middle"
        yield f'<path d="M{x(decade)} {TOP}V{BOTTOM}" stroke="#e4e4e4"/>'
        yield f'<text x="{x(decade)}" y="{BOTTOM + 18}" text-anchor="{anchor}">{10**decade:g}</text>'
    for name in sides.keys() - points.keys():
        level = y(sides[name].loss)
        yield f'<path d="M{LEFT} {level}H{RIGHT}" stroke="{GREY}" stroke-dasharray="4 3"/>'
        yield f'<text x="{LEFT + 4}" y="{level - 4}" fill="{GREY}">{name}</text>'
    yield from _points({name: (x(power), y(loss)) for name, (power, loss) in points.items()})


def svg(panels: Mapping[str, Mapping[str, Outcome]]) -> Iterator[str]:
    width = PANEL * len(panels)
    font = 'font-family="sans-serif" font-size="12"'
    size = f'width="{width}" height="{HEIGHT}"'
    yield f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {HEIGHT}" {size} {font}>'
    yield f'<rect {size} fill="#fff"/>'
    for place, (title, sides) in enumerate(panels.items()):
        yield f'<g transform="translate({place * PANEL})">'
        yield from _panel(title, sides)
        yield "</g>"
    yield "</svg>"
