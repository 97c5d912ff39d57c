"""Measures what a large model costs beside its steps: the start, the end, the memory and the disk.

Two machines join by a token on the loopback, with links of 100 Mbit/s. The figures are:

  before_s       from the first command until both machines step, without the time of the scripts alone
  after_s        from the last step until both commands have ended, without the time of the scripts alone, and
                 without the time in which the link carries the model once, at 1.06 bits a parameter
  first_jvm, other_jvm      the peak of resident memory, in bytes a parameter
  first_script, other_script     the same, without that of the script alone
  first_disk, other_disk    the peak of all files, in bytes a parameter
"""

from __future__ import annotations

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path

from rig import pairs
from rig.launcher import token_in
from rig.loopback import free_ports
from rig.paths import LACONIC, PACKAGE
from rig.user import Command

from phases import usage

SCRIPT = Path(__file__).with_name("standin.py")
LINK_MBIT = 100
BITS_A_PARAMETER = 1.06
TIMEOUT_SECONDS = 600
POLL_SECONDS = 0.1
POLLS_A_SAMPLE = 5


class Machine:
    """One command. Its state and its temporary files are in its folder."""

    def __init__(self, folder: Path, command: Sequence[str], cleanup: ExitStack) -> None:
        self.folder = folder
        for name in "work", "tmp":
            (folder / name).mkdir(parents=True)
        shutil.copy(SCRIPT, folder / "work")
        variables = {
            "LACONIC_PYTHON": sys.executable,
            **os.environ,
            "LACONIC_STATE": str(folder / "state"),
            "LACONIC_METRICS_HOST": "127.0.0.1",
            "OMP_NUM_THREADS": "1",
            "TMPDIR": str(folder / "tmp"),
            "JDK_JAVA_OPTIONS": f"{os.environ.get('JDK_JAVA_OPTIONS', '')} -Djava.io.tmpdir={folder / 'tmp'}",
        }
        self.began = time.time()
        with (folder / "printed").open("wb") as file:
            process = subprocess.Popen(command, cwd=folder / "work", env=variables, stdout=file, stderr=file)
        self.command = Command(process, folder / "printed")
        cleanup.callback(self.command.kill)
        self.ended = 0.0
        self.own_memory = self.children_memory = self.disk = 0

    def poll(self) -> None:
        code = self.command.process.poll()
        if code or time.time() > self.began + TIMEOUT_SECONDS:
            sys.exit(f"{self.folder.name} has failed, or has not ended in time:\n{self.command.printed()}")
        if code == 0 and not self.ended:
            self.ended = time.time()

    def sample(self) -> None:
        if family := self.command.family():
            self.own_memory = max(self.own_memory, usage.peak_resident_bytes(family[0]))
            self.children_memory = max([self.children_memory, *map(usage.peak_resident_bytes, family[1:])])
            self.disk = max(self.disk, usage.disk_bytes(self.folder, family))

    def times(self, kind: str) -> list[float]:
        lines = (line.split() for line in (self.folder / "work/times").read_text().splitlines())
        return [float(moment) for each, moment in lines if each == kind]


def watch(machines: Sequence[Machine]) -> tuple[float, float]:
    """Waits for the end. Returns the seconds before the first steps, and after the last step."""
    while not all(each.ended for each in machines):
        for each in machines:
            each.sample()
        for _ in range(POLLS_A_SAMPLE):
            time.sleep(POLL_SECONDS)
            for each in machines:
                each.poll()
    before = max(each.times("began")[0] for each in machines) - machines[0].began
    return before, max(each.ended for each in machines) - max(each.times("ended")[-1] for each in machines)


class Measurement:
    def __init__(self, given: argparse.Namespace, millions: float, folder: Path) -> None:
        self._parameters, self._folder = millions * 1e6, folder / f"{millions:g}M"
        self._script = [SCRIPT.name, f"--millions={millions}", f"--step-seconds={given.step_seconds}"]
        self._script += ["--adam"] * given.adam + ["--pace=own"] * given.own_pace
        self._steps, self._options = given.steps, given.options.split()
        with ExitStack() as cleanup:
            command = ["env", f"PYTHONPATH={PACKAGE}", sys.executable, *self._script, "--steps=8"]
            alone = [Machine(self._folder / f"alone-{number}", command, cleanup) for number in range(2)]
            self._before_alone, self._after_alone = watch(alone)
        self._memory_alone = alone[0].own_memory

    def by_token(self, launcher: str, name: str) -> pairs.Figures:
        folder, script = self._folder / name, [*self._script, f"--steps={self._steps}"]
        invite = "--invite", f"127.0.0.1:{free_ports(1)[0]}", "--members", "2", *self._options
        link = "--set", f"faults.bandwidth=[{{nodes=[worker-1], rate={LINK_MBIT} Mbit, at=0s}}]"
        with ExitStack() as cleanup:
            cleanup.callback(_delete_models, folder)
            first = Machine(folder / "first", [launcher, "join", *invite, *link, *script], cleanup)
            while not (token := token_in(first.command.printed())):
                first.poll()
                time.sleep(POLL_SECONDS)
            other = Machine(folder / "other", [launcher, "join", "--token", token, *script], cleanup)
            before, after = watch([first, other])
        link_seconds = self._parameters * BITS_A_PARAMETER / (LINK_MBIT * 1e6)
        figures = {"before_s": before - self._before_alone, "after_s": after - self._after_alone - link_seconds}
        for each in first, other:
            figures[f"{each.folder.name}_jvm"] = each.own_memory / self._parameters
            figures[f"{each.folder.name}_script"] = (each.children_memory - self._memory_alone) / self._parameters
            figures[f"{each.folder.name}_disk"] = each.disk / self._parameters
        return figures


def _delete_models(folder: Path) -> None:
    """The next run needs the disk."""
    for file in list(folder.rglob("*")):
        if file.is_file() and file.stat().st_size > 16 << 20:
            file.unlink()


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "phases", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--compare", nargs=2, type=pairs.launcher_of, metavar=("OLD", "NEW"), help="two checkouts")
    parser.add_argument("--pairs", type=pairs.count, default=3, help="of --compare (default: 3)")
    parser.add_argument("--millions", type=float, nargs="+", default=[300], help="of parameters (default: 300)")
    parser.add_argument("--steps", type=pairs.count, default=160, help="(default: 160)")
    parser.add_argument("--step-seconds", type=float, default=0.25, help="(default: 0.25)")
    parser.add_argument("--adam", action="store_true", help="gives the optimizer two moments")
    parser.add_argument("--own-pace", action="store_true", help='gives the script pace="own"')
    parser.add_argument("--options", default="", help="for the first machine's command")
    parser.add_argument("--out", type=Path, help="a new folder that keeps the logs")
    return parser.parse_args()


def main() -> None:
    given = parse()
    for launcher in given.compare or [LACONIC]:
        pairs.prepare(launcher)
    with tempfile.TemporaryDirectory() as temporary:
        for millions in given.millions:
            measurement = Measurement(given, millions, (given.out or Path(temporary)).resolve())
            if given.compare:
                old, new = given.compare
                pairs.compare(old, new, given.pairs, measurement.by_token)
            else:
                pairs.show(f"{millions:g} million", measurement.by_token(LACONIC, "by-token"))


if __name__ == "__main__":
    main()
