"""Composes a small training script from a seed, and compares its workers' records with those of the same script in
plain PyTorch.

A **place** is the number of a batch in the whole training. Each batch has one row, so the rows show the places.
"""

from __future__ import annotations

import itertools
import math
import random
import warnings
from collections import Counter
from dataclasses import dataclass, replace
from textwrap import indent

HEAD = """
import itertools, json, os, queue, threading, time, torch
from torch.optim.lr_scheduler import *
from torch.utils.data import DataLoader
fetched, rank = [0], int(os.environ.get("LACONIC_RANK", 0))
def noted(places):
    for place in places:
        fetched[0] = max(fetched[0], int(place))
        yield place
def ahead(batches):
    held = next(batches, None)
    while held is not None:
        batch, held = held, next(batches, None)
        yield batch
def threaded(batches):
    waiting = queue.Queue(1)
    threading.Thread(
        target=lambda: [waiting.put(each) for each in itertools.chain(batches, [None])], daemon=True
    ).start()
    while (batch := waiting.get()) is not None:
        yield batch
class Stream(torch.utils.data.IterableDataset):
    def __init__(self, length):
        self.length = length
    def __iter__(self):
        return iter(range(self.length))
model = torch.nn.Linear(1, 1)
torch.nn.init.constant_(model.bias, 100)  # This loss has no minimum. Near 0, its steps would count as an explosion.
optimizer = torch.optim.SGD(model.parameters(), 0.1, 0.5)
"""

RECORD = """
import laconic
file = open(f"places-{os.environ['LACONIC_RANK']}", "a", buffering=1)
def record(**fields):
    print(json.dumps(fields), file=file)
"""

SCHEDULES = {
    "lambda": "LambdaLR(optimizer, lambda step: 1 - step / {steps})",
    "cosine": "CosineAnnealingLR(optimizer, {steps})",
    "linear": "LinearLR(optimizer, 1, 0.1, {steps})",
    "one cycle": "OneCycleLR(optimizer, 0.1, total_steps={steps})",
    "sequential": (
        "SequentialLR(optimizer, [LinearLR(optimizer, 0.1, 1, 9), CosineAnnealingLR(optimizer, {steps} - 9)], [9])"
    ),
    "chained": "ChainedScheduler([ConstantLR(optimizer, 0.5, 9), ExponentialLR(optimizer, 0.98)])",
}
WARM_UP = 21

MISTAKES = {"modulo": "run.every(k)", "own count": "Compute it from run.step", "same batches": "same batches"}
"""What Laconic cannot mend, with the words of its warning."""

OF_RATES = {
    "own plateau": "different learning rates",
    "other rate": "the learning rate of SGD is",
    "other decay": "the weight_decay of SGD is",
}
"""Further mistakes, by which the workers' optimizers differ."""


@dataclass(frozen=True)
class Case:
    form: str  # steps, loader or stream
    lengths: tuple[int, ...]  # in steps, of each loop over run.steps, or of each epoch
    accumulation: int
    skips: frozenset[int]  # the steps that the optimizer skips, as under a GradScaler
    schedule: str
    breaks: bool  # whether the first loop over run.steps is endless, and left by break
    every: int  # 0 for no periodic event
    averages: bool
    prefetching: str
    speeds: tuple[int, ...]
    stop: float  # the share of the steps after which the run is stopped; 0 for none
    edit: str
    mistake: str
    updates: int = 1  # the optimizer's steps with each batch

    @staticmethod
    def of(seed):
        chance = random.Random(seed)
        form, speeds = (
            chance.choice(["steps", "steps", "loader", "loader", "stream"]),
            chance.choice([(1, 1), (3, 1), (1, 2), (1, 1, 1), (1, 2, 2)]),
        )
        lengths = [chance.randint(24, 36) for _ in range(chance.randint(1, 3))]
        lengths = lengths if form == "steps" else lengths[:1] * len(lengths)
        prefetching = chance.choice(["", "", "", "ahead", "threaded", "processes"]) if form == "loader" else ""
        is_wrapped = prefetching in ("ahead", "threaded")
        further = [] if is_wrapped else ["in a row", "computed"]
        schedule = chance.choice(
            [*SCHEDULES, *further, "by epochs" if form != "steps" else "each loop", *["each loop"] * (not is_wrapped)]
        )
        mistake = chance.choice([*MISTAKES]) if form == "steps" and chance.random() < 0.08 else ""
        stop = chance.uniform(0.2, 0.8) if chance.random() < 0.35 and not mistake and not is_wrapped else 0
        # Under a thread, only a longer script outweighs its skipped steps.
        skips = not mistake and prefetching != "threaded"
        case = Case(
            form,
            tuple(lengths),
            chance.choice([1, 1, 2, 3]),
            frozenset(
                [*range(chance.randint(0, 5)), chance.randrange(sum(lengths))]
                if chance.random() < 0.3 and skips
                else ()
            ),
            "computed" if mistake == "own count" else schedule,
            form == "steps" and len(lengths) > 1 and chance.random() < 0.3,
            chance.choice([0, 9, 12]) if not is_wrapped and mistake != "modulo" else 9 * bool(mistake),
            chance.random() < 0.5 and not mistake,
            prefetching,
            speeds,
            stop,
            chance.choice(["", "longer", "shorter"] if form == "steps" else ["", "", "longer", "longer", "batch size"])
            if stop
            else "",
            mistake,
        )
        kind = (
            chance.choice([*OF_RATES, "plateau", "updates", "updates"])
            if seed > 20 and seed % 10 == 1 and not mistake
            else ""
        )
        plain = replace(case, skips=frozenset(), prefetching="", stop=0, edit="")
        if kind == "updates":
            return replace(plain, form="steps", schedule=chance.choice([*SCHEDULES]), updates=chance.choice([2, 3]))
        if "plateau" in kind:
            plain = replace(plain, form="loader", lengths=case.lengths[:1] * 4, schedule="plateau")
        if kind == "other rate":  # OneCycleLR would overwrite the rate.
            plain = replace(plain, schedule="cosine")
        return replace(plain, mistake=kind * (kind in OF_RATES)) if kind else case

    def edited(self):
        """The case after its stop."""
        if self.edit not in ("longer", "shorter"):
            return self
        last = self.lengths[-1]
        more = (last, last) if self.form != "steps" else (last + (15 if self.edit == "longer" else -2),)
        return replace(self, lengths=self.lengths[:-1] + more)

    @property
    def ends(self):
        """The place after each loop or epoch."""
        return [sum(self.lengths[: k + 1]) * self.accumulation for k in range(len(self.lengths))]

    @property
    def unit(self):
        """The places in one step of the position."""
        return 1 if self.form == "steps" else self.accumulation

    def text(self, plain=False, batch_size=1):
        steps = sum(self.lengths) * self.updates
        made = {
            **{name: f"schedule = {each.format(steps=steps)}" for name, each in SCHEDULES.items()},
            "in a row": (
                f"schedule, warm_up = CosineAnnealingLR(optimizer, {steps - WARM_UP}), LinearLR(optimizer, 0.1, 1, "
                f"{WARM_UP})"
            ),
            "by epochs": "schedule = StepLR(optimizer, 1, 0.5)",
            "plateau": "schedule = ReduceLROnPlateau(optimizer, patience=0)",
        }
        loops = self._over_steps(plain) if self.form == "steps" else self._over_epochs(plain, batch_size)
        key = {"other rate": "lr", "other decay": "weight_decay"}.get(self.mistake)
        stale = f"optimizer.param_groups[0]['{key}'] += rank\n" * bool(key)
        head = f"{HEAD}{stale}{made.get(self.schedule, '')}\nown = 0\n"
        if plain:
            return f"{head}{loops}record(end=(place + 1) // {self.unit})\n"
        return (
            f'{head}{RECORD}with laconic.sync(model, optimizer, pace="own") as '
            f"run:\n{indent(loops, '    ')}record(end=run.step)\n"
        )

    def _over_steps(self, plain):
        text = ""
        for first, end, length in zip([0, *self.ends], self.ends, self.lengths):
            breaks = self.breaks and not first
            stop = 10**6 if breaks else end
            text += (
                self._own_schedule(length)
                + f"for i, place in enumerate({f'range({first}, {stop})' if plain else f'run.steps({stop})'}):\n"
            )
            text += (
                self._body(plain)
                + f"    if {f'place + 1 == {end}' if plain else f'run.every({end})'}:\n        break\n" * breaks
            )
        return text

    def _over_epochs(self, plain, batch_size):
        rows, epochs = self.ends[0], len(self.lengths)
        batches = "loader" if plain else "run.shard(loader)"
        batches = f"{self.prefetching}(noted({batches}))" if self.prefetching in ("ahead", "threaded") else batches
        epoch = (
            f"{self._own_schedule(self.lengths[0])}fetched[0] = 0\nfor i, "
            f"rows in enumerate({batches}):\n    place = epoch * {rows} + int(rows[0])\n"
        )
        epoch += (
            self._body(plain)
            + "schedule.step()\n" * (self.schedule == "by epochs")
            + "run.average()\n" * (self.averages and not plain)
        )
        loss = "epoch" if plain else "epoch * (3 * rank - 1)" if self.mistake else "run.mean(epoch * (3 * rank - 1))"
        epoch += f"schedule.step({loss})\n" * (self.schedule == "plateau")
        data, processes = (
            "Stream" if self.form == "stream" else "range",
            int(self.prefetching == "processes" and not plain),
        )
        forks = ", num_workers=1, multiprocessing_context='fork'" * processes
        loader = f"loader = DataLoader({data}({rows}), {batch_size}{forks})\n"
        return f"{loader}for epoch in {'range' if plain else 'run.epochs'}({epochs}):\n{indent(epoch, '    ')}"

    def _own_schedule(self, length):
        return f"schedule = LambdaLR(optimizer, lambda step: 1 - step / {length})\n" * (self.schedule == "each loop")

    def _body(self, plain):
        step = "own" if self.mistake == "own count" else f"place // {self.unit}" if plain else "run.step"
        stepped = {
            "in a row": f"(warm_up if {step} < {WARM_UP * self.accumulation // self.unit} else schedule)",
            "by epochs": "",
            "computed": "",
            "plateau": "",
        }
        stepped = stepped.get(self.schedule, "schedule")
        lines = [
            f"optimizer.param_groups[0]['lr'] = 0.1 * 0.99 ** ({step})" * (self.schedule == "computed"),
            f"stepped = {stepped}" * bool(stepped),
            f"model(torch.tensor([{'own' if self.mistake == 'same batches' else 'place'} / 100])).sum().backward()",
            "own += 1",
            "record(row=place, before=optimizer.param_groups[0]['lr'])",
            f"if (i + 1) % {self.accumulation} == 0:",
            f"    if place // {self.accumulation} not in {sorted(self.skips)}:",
            "        optimizer.step()",
            "        record(place=place, rate=optimizer.param_groups[0]['lr'], fetched=fetched[0])",
            *["    stepped.step()", "    optimizer.step()"] * (self.updates - 1),
            "    record(last_update=[place, optimizer.param_groups[0]['lr']])" * (self.updates > 1),
            "    optimizer.zero_grad()",
            "    stepped.step()" * bool(stepped),
        ]
        if self.every:
            interval = self.every * self.accumulation
            is_due = (
                f"(place + 1) % {interval} == 0"
                if plain or self.mistake == "modulo"
                else f"run.every({interval // self.unit})"
            )
            lines += [f"if {is_due}:", "    record(event=place)", "    run.average()" * (self.averages and not plain)]
        return indent("\n".join(filter(None, lines)), "    ") + "\n"

    def alone(self):
        """The records of plain PyTorch."""
        records = []
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # torch warns of a skipped first step.
            exec(self.text(plain=True), {"record": lambda **fields: records.append(fields)})  # noqa: S102
        return records


def values(records, field):
    return [each[field] for each in records if field in each]


def faults(case, lives):
    """The differences from plain PyTorch, by kind. lives: each worker's records before the stop, and if there is one,
    after it."""
    if case.edit == "batch size":  # Between two epochs the run goes on, with two rows in a batch.
        before, after = ([row for own in life for row in values(own, "row")] for life in lives)
        missing = {*range(case.ends[-1])} - {*before, *after, *(row + 1 for row in after)}
        return {"rows": f"missing {sorted(missing)}"} if missing else {}
    alone, found = case.edited().alone(), {}
    workers = [[each for records in own for each in records] for own in zip(*lives)]
    rows = Counter(row for own in workers for row in values(own, "row"))
    missing, repeated = (
        set(values(alone, "row")) - rows.keys(),
        [row for row, times in rows.items() if times > len(lives) or row >= max(case.ends + case.edited().ends)],
    )
    if missing or repeated:
        found["rows"] = f"missing {sorted(missing)}, too often {repeated}"
    for worker, own in enumerate(workers):
        if values(own, "end")[-1:] != values(alone, "end") and max(rows) < case.edited().ends[-1]:
            found["last step"] = f"worker {worker}: {values(own, 'end')}, alone {values(alone, 'end')}"
        if not 0 <= len(values(own, "event")) - len(values(alone, "event")) <= 2 * bool(case.stop):
            found["events"] = f"worker {worker}: at {values(own, 'event')}, alone at {values(alone, 'event')}"
        rates, updates = dict(values(alone, "last_update")), values(own, "last_update")
        # Only a loop's first iteration shows the number of updates.
        for (before, _), (place, rate) in itertools.pairwise(updates):
            expected = rates[place - place % case.accumulation + case.accumulation - 1]
            if not any(before < end <= place for end in case.ends) and not math.isclose(rate, expected, abs_tol=1e-9):
                found["updates"] = (
                    f"worker {worker}: the last update of place {place} has the rate {rate}, alone {expected}"
                )
        for fault in _rate_faults(
            case, [life[worker] for life in lives], [case.alone(), alone] if len(lives) > 1 else [alone]
        ):
            found.setdefault("rate", f"worker {worker}: {fault}")
    return found


def _rate_faults(case, lives, references):
    """A step has the rate that its place has alone. docs/reference/own-pace.md lists the exceptions, which widen the
    range of places here."""
    highest, last, steps = 0, -1, set()
    for records, alone, ends in zip(lives, references, [case.ends, case.edited().ends]):
        rates = values(alone, "before")
        for each in records:
            highest = max(highest, each.get("row", 0))
            if "rate" not in each:
                continue
            low, high = each["place"], max(highest, each["place"] - each["place"] % ends[0] + each["fetched"])
            high += sum(case.speeds) * case.unit * (low <= last)  # A repeated step has a position after the newest one.
            loop = (
                max(end for end in [0, *ends] if end <= low)
                if case.form == "steps" or case.schedule == "each loop"
                else 0
            )
            steps.add(low)
            is_unsure = (
                case.prefetching == "ahead"
                or case.skips
                and case.form != "steps"
                and case.schedule in ("computed", "in a row")
            )
            if sum(loop <= step <= low for step in steps) <= (
                5 if case.prefetching == "threaded" else 2 if is_unsure else 1
            ):
                low = loop
            if case.schedule == "in a row" and 0 < sum(
                WARM_UP * case.accumulation <= step <= each["place"] for step in steps
            ) <= 1 + bool(case.skips):
                low = min(low, WARM_UP * case.accumulation)
            if case.prefetching == "threaded":  # The thread may hold a batch that it has not noted yet.
                high = max([high, *[row for row in values(records, "row") if row > high][:1]])
            last = max(last, each["place"])
            if not any(math.isclose(each["rate"], rate, abs_tol=1e-9) for rate in rates[low : high + 1]):
                alike = [place for place, rate in enumerate(rates) if math.isclose(each["rate"], rate, abs_tol=1e-9)]
                yield (
                    f"place {each['place']} has the rate {each['rate']:.5f} of the places {alike[:3]}, "
                    f"and not one of {low} to {high}"
                )


def verdict(case, found, said):
    """`equal`, `refused`, `warned`, or the faults. said: the run's warnings and errors."""
    if case.edit == "batch size" and "batch size of 1" in found.get("error", ""):
        return "refused"
    if case.mistake:
        return (
            "warned"
            if any({**MISTAKES, **OF_RATES}[case.mistake] in each for each in said)
            else f"{case.mistake}: no warning"
        )
    names = {"events": "while run.every(", "rate": "SequentialLR"}
    unnamed = [
        f"{kind}: {what}" for kind, what in found.items() if not any(names.get(kind, "\0") in each for each in said)
    ]
    return "; ".join(unnamed) if unnamed else "warned" if found else f"noise: {said}" if said else "equal"
