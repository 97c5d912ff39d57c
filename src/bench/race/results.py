"""Puts the runs of race.py together: a table (also race.txt, race.json) and a figure (race.svg) in the folder that is
named."""

import json
import math

from race.settings import AIM

RATES = {"20mbit": "20 Mbit/s", "100mbit": "100 Mbit/s", "1gbit": "1 Gbit/s", "10gbit": "10 Gbit/s"}
RUNS = {
    "ddp": ("DDP", "#000000"),
    "fp16": ("its fp16 hook", "#999999"),
    "power-sgd": ("its PowerSGD hook", "#cc79a7"),
    "local-sgd": ("local SGD in PyTorch", "#d55e00"),
    "local-fp16": ("the same in float16", "#e69f00"),
    "local": ("Laconic", "#0072b2"),
}
STEP, SECONDS, MEGABYTES, ACCURACY = range(4)
WIDE, HIGH, LEFT, TOP = 350, 200, 45, 30
LEAST, MOST = 0.6, 0.88


def reached(curve, accuracy):
    """The first evaluation with this accuracy."""
    return next((point for point in curve if point[ACCURACY] >= accuracy), None)


def table(runs):
    """An object for each run: when, and with what, it had the race's accuracy."""
    lines = []
    for rate, of_rate in runs.items():
        there = {name: reached(run["looks"], AIM) for name, run in of_rate.items()}
        rivals = [point[SECONDS] for name, point in there.items() if point and name != "local"]
        for name, run in of_rate.items():
            steps, seconds, _, accuracy = run["looks"][-1]
            point = there[name]
            lines.append(
                {
                    "link": RATES[rate],
                    "run": RUNS[name][0],
                    "rounds": steps,
                    "seconds": seconds,
                    "accuracy": accuracy,
                    "ms_per_round": round(1000 * seconds / steps, 1),
                    "estimated": run.get("estimated", False),
                    "seconds_of_each_run": run.get("seconds"),
                    "seconds_to_ddp": point and point[SECONDS],
                    "megabytes_to_ddp": point and point[MEGABYTES],
                    "times_sooner": point
                    and rivals
                    and name == "local"
                    and round(min(rivals) / point[SECONDS], 2)
                    or None,
                }
            )
    return lines


def text(lines):
    def cell(value, form):
        return "-" if value is None else format(value, form)

    yield (
        f"{'link':11} {'run':31} {'steps':>6} {'ms each':>8} {'accuracy':>9} {'s to DDP’s':>11} {'MB to DDP’s':>12}"
        f" {'times as soon as PyTorch’s best':>32}"
    )
    for line in lines:
        yield (
            f"{line['link']:11} {line['run']:31} {line['rounds']:6} {line['ms_per_round']:8.1f} "
            f"{line['accuracy']:9.2%} {'≈' * line['estimated'] + cell(line['seconds_to_ddp'], '.1f'):>11} "
            f"{cell(line['megabytes_to_ddp'], '.0f'):>12} {cell(line['times_sooner'], '.2f'):>32}"
        )


def panel(column, row, title, runs, aim):
    """Accuracy against seconds, on a logarithmic axis."""
    x0, y0 = LEFT + column * (WIDE + LEFT), TOP + row * (HIGH + 2 * TOP)
    points = [
        point[SECONDS]
        for run in runs.values()
        for point in run["looks"]
        if point[SECONDS] > 0 and point[ACCURACY] >= LEAST
    ]
    low, high = math.log10(min(points)), math.log10(max(points))

    def place(point):
        return (
            f"{x0 + WIDE * (math.log10(point[SECONDS]) - low) / (high - low):.1f},"
            f"{y0 + HIGH * (MOST - point[ACCURACY]) / (MOST - LEAST):.1f}"
        )

    yield f'<text x="{x0}" y="{y0 - 8}" font-weight="bold">{title}</text>'
    for share in (0.6, 0.7, 0.8):
        y = y0 + HIGH * (MOST - share) / (MOST - LEAST)
        yield (
            f'<path d="M{x0} {y:.1f}h{WIDE}" stroke="#ddd"/>'
            f'<text x="{x0 - 6}" y="{y + 4:.1f}" text-anchor="end">{share:.0%}</text>'
        )
    for mark in (mantissa * 10.0**power for power in range(-2, 6) for mantissa in (1, 2, 5)):
        if low <= math.log10(mark) <= high:
            x = x0 + WIDE * (math.log10(mark) - low) / (high - low)
            yield (
                f'<path d="M{x:.1f} {y0}v{HIGH}" stroke="#eee"/>'
                f'<text x="{x:.1f}" y="{y0 + HIGH + 14}" text-anchor="middle">{mark:g}</text>'
            )
    yield f'<text x="{x0 + WIDE}" y="{y0 - 8}" text-anchor="end">seconds</text>'
    y = y0 + HIGH * (MOST - aim) / (MOST - LEAST)
    yield f'<path d="M{x0} {y:.1f}h{WIDE}" stroke="#000" stroke-dasharray="2 3"/>'
    for name, run in runs.items():
        shown = " ".join(place(point) for point in run["looks"] if point[SECONDS] > 0 and point[ACCURACY] >= LEAST)
        yield f'<polyline points="{shown}" fill="none" stroke="{RUNS[name][1]}" stroke-width="1.8"/>'


def figure(runs):
    width, height = 2 * (WIDE + LEFT) + 15, 2 * (HIGH + 2 * TOP) + 20
    yield (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" font-family="sans-serif" '
        f'font-size="11"><rect width="{width}" height="{height}" fill="#fff"/>'
    )
    for place, (rate, of_rate) in enumerate(runs.items()):
        yield from panel(place % 2, place // 2, f"test accuracy on links of {RATES[rate]}", of_rate, AIM)
    x = LEFT
    for run, (name, colour) in RUNS.items():
        if any(run in of_rate for of_rate in runs.values()):
            yield (
                f'<path d="M{x} {height - 14}h12" stroke="{colour}" stroke-width="3"/>'
                f'<text x="{x + 15}" y="{height - 10}">{name}</text>'
            )
            x += 30 + 6 * len(name)
    yield "</svg>"


def write(out):
    found = {rate: {name: out / rate / f"{name}.json" for name in RUNS} for rate in RATES}
    runs = {
        rate: {name: json.loads(file.read_text()) for name, file in files.items() if file.exists()}
        for rate, files in found.items()
        if any(file.exists() for file in files.values())
    }
    if runs:
        lines = table(runs)
        (out / "race.json").write_text(json.dumps(lines, indent=1) + "\n")
        (out / "race.txt").write_text("\n".join(text(lines)) + "\n")
        (out / "race.svg").write_text("\n".join(figure(runs)) + "\n")
        print((out / "race.txt").read_text(), end="")
    print(f"in {out}")
