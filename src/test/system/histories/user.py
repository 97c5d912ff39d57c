"""Draws a user's history from a seed, and checks each of its commands."""

from __future__ import annotations

from dataclasses import replace
from random import Random

from histories.machines import Command, End, Machines, Script
from histories.promises import Promises, Violation

COMMANDS = 10
EPOCH, STEPS_MAX = 12, 60
EARLY_ENDS: list[End] = [
    "stop",
    "stop",
    "stop",
    "stop while the rounds stand still",
    "kill the first",
    "kill the first",
    "kill all",
]


class User:
    """With an even seed, scripts run in the first two to four commands, of which the last one finishes.

    Other commands try only the records.
    """

    def __init__(self, seed: int, machines: Machines) -> None:
        self._seed, self._random, self._machines, self._promises = seed, Random(seed), machines, Promises(machines.turn)
        self._members = self._random.choice(["2", "1..2", "1..2", "1..2"])
        self._script = Script(
            self._random.choice([2, 2, 4]) * EPOCH * machines.scale,
            self._random.choice([None, None, EPOCH * machines.scale]),
        )
        self._sets_rate_in_block = self._chance(0.5)
        self.trainings = 0 if seed % 2 else self._random.choice([2, 2, 2, 3, 3, 4])
        self._last: Command | None = None
        self.history: list[str] = []

    def _chance(self, probability: float) -> bool:
        return self._random.random() < probability

    def act(self, commands: int = COMMANDS) -> None:
        try:
            for number in range(commands):
                self._edit()
                self._tidy(number)
                command = self._last = self._command(number)
                self.history.append(f"{command} with {self._script}")
                outcome = self._machines.type(command, self._script)
                self.history.append(f"    {outcome.printed}; steps {[each.number for each in outcome.steps]}")
                self._promises.check(command, self._script, outcome)
                for machine in command.machines:
                    self._promises.check_kept(machine, self._machines.kept(machine))
        except (AssertionError, OSError) as error:
            raise Violation("\n  ".join([f"seed {self._seed} breaks a promise: {error}", *self.history])) from error

    def _edit(self) -> None:
        script, scale = self._script, self._machines.scale
        if (
            self._last
            and script.steps < STEPS_MAX * scale
            and self._chance(0.8 if self._last.end == "finish" else 0.15)
        ):
            script = replace(script, steps=script.steps + EPOCH * scale)
        if self._last and self._chance(0.4):
            rate = self._random.choice([0.003, 0.005, 0.02])
            script = replace(script, rate_in_block=rate) if self._sets_rate_in_block else replace(script, rate=rate)
        # Near the end of a pass a bad batch costs further steps, as docs/reference/own-pace.md says.
        if not script.epoch and self._chance(0.15):
            script = replace(script, bad=(*script.bad, self._random.randrange(EPOCH) * scale))
        self._script = script

    def _tidy(self, number: int) -> None:
        if self._chance(0.2):
            self.history.append("a month passes")
            self._machines.wait_a_month()
            self._promises.on_month()
        machine = self._random.randrange(2)
        if number >= self.trainings and self._promises.kept(machine) and self._chance(0.15):
            run = self._random.choice([*self._promises.kept(machine)])
            self.history.append(f"laconic kept --remove {run} on machine {machine}")
            self._machines.remove(machine, run)
            self._promises.on_remove(machine, run)

    def _command(self, number: int) -> Command:
        choice, trains = self._random.choice, number < self.trainings
        end: End = "finish" if number == self.trainings - 1 or self._chance(0.25) else choice(EARLY_ENDS)
        command = Command(0, self._members, "", None, "comes", end, self._random.randint(2, 13), trains)
        if (last := self._last) and self._chance(
            0.7 if last.end in ("finish", "kill the first") or trains and last.option == "--continue" else 0.25
        ):
            first = last.machines[-1] if last.end == "kill the first" else choice(last.machines if trains else [0, 1])
            name = choice([None, *self._promises.kept(first)])
            command = replace(
                command, first=first, members=choice(["2", "1..2", "1..2"]), option="--continue", name=name
            )
            if not trains and self._chance(0.15):
                return replace(command, members="2", other="stays away", end="stop before the other comes")
        elif last and self._chance(0.05 if trains else 0.3):
            command = replace(command, first=choice([0, 0, 1]), option=choice(["", "--new", "--new"]))
        return (
            command
            if command.members == "2"
            else replace(command, other=choice(["comes", "comes late", "stays away", "stays away"]))
        )
