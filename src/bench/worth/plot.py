"""Loss against time as an SVG: a curve for one machine, and a point for each other side."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from worth.curves import Point, mean

WIDTH, HEIGHT = 800, 360
LEFT, RIGHT, TOP, BOTTOM = 60, 780, 44, 300


class Series(NamedTuple):
    label: str
    colour: str
    runs: Sequence[Sequence[Point]]  # for each length, one run of each seed


def ticks(low: float, high: float) -> list[float]:
    """Round numbers, of which the first and the last enclose the range."""
    unit = 10 ** math.floor(math.log10((high - low) / 7))
    step = next(each * unit for each in (1, 2, 5, 10) if 7 * each * unit >= high - low)
    return [each * step for each in range(math.floor(low / step), math.ceil(high / step) + 1)]


def svg(title: str, series: Sequence[Series]) -> Iterator[str]:
    points = [point for each in series for seeds in each.runs for point in seeds]
    times = ticks(0, max(each.seconds for each in points))
    losses = ticks(min(each.loss for each in points), max(each.loss for each in points))

    def x(seconds: float) -> float:
        return round(LEFT + (RIGHT - LEFT) * seconds / times[-1], 1)

    def y(loss: float) -> float:
        return round(BOTTOM - (BOTTOM - TOP) * (loss - losses[0]) / (losses[-1] - losses[0]), 1)

    yield (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" font-family="sans-serif" '
        'font-size="12">'
    )
    yield f'<rect width="{WIDTH}" height="{HEIGHT}" fill="#fff"/>'
    yield f'<text x="10" y="24" font-size="15" font-weight="bold">{title}</text>'
    yield f'<text transform="translate(16 {(TOP + BOTTOM) / 2}) rotate(-90)" text-anchor="middle">test loss</text>'
    for loss in losses:
        yield (
            f'<path d="M{LEFT} {y(loss)}H{RIGHT}" stroke="#e4e4e4"/>'
            f'<text x="{LEFT - 6}" y="{y(loss)}" dy="4" text-anchor="end">{loss:.2f}</text>'
        )
    for seconds in times:
        yield f'<text x="{x(seconds)}" y="{BOTTOM + 18}" text-anchor="middle">{seconds:g} s</text>'
    yield f'<rect x="440" y="{TOP + 2}" width="{RIGHT - 440}" height="{20 * len(series) + 8}" fill="#fff"/>'
    for place, each in enumerate(series):
        means = [mean(seeds) for seeds in each.runs]
        line = " ".join(f"{x(point.seconds)},{y(point.loss)}" for point in means)
        yield f'<polyline points="{line}" fill="none" stroke="{each.colour}" stroke-width="2"/>'
        for point, seeds in zip(means, each.runs):
            low, high = (y(end(run.loss for run in seeds)) for end in (min, max))
            yield f'<path d="M{x(point.seconds)} {low}V{high}" stroke="{each.colour}"/>'
            yield f'<circle cx="{x(point.seconds)}" cy="{y(point.loss)}" r="5" fill="{each.colour}"/>'
        row = TOP + 16 + 20 * place
        yield f'<circle cx="455" cy="{row}" r="5" fill="{each.colour}"/><text x="468" y="{row + 4}">{each.label}</text>'
    legend = (
        f"Each point is the end of a whole run, as the mean of {len(series[0].runs[0])} seeds. "
        "Upright lines are their range."
    )
    yield f'<text x="{LEFT}" y="{HEIGHT - 14}" font-size="11" fill="#555">{legend}</text>'
    yield "</svg>"
