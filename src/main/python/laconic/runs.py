"""Starts experiments from Python, and reads their results from run directories: `laconic.run` and `laconic.read`."""

from __future__ import annotations

import csv
import glob
import html
import json
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

from laconic import program, tensorfile

if TYPE_CHECKING:
    import numpy as np

MODULE = "model.safetensors"

Table = Any
"""Columns by their names: a pandas.DataFrame where pandas is installed, else a dict of NumPy arrays."""


class Run:
    """A run directory that Laconic has written."""

    def __init__(self, path: str | Path) -> None:
        self.path = Path(path)

    @cached_property
    def summary(self) -> dict[str, Any]:
        """The fields of summary.json: the last row, and what holds for the whole run."""
        with open(self.path / "summary.json", encoding="utf-8") as file:
            fields: dict[str, Any] = json.load(file)
        return fields

    @cached_property
    def rounds(self) -> Table:
        """The columns of rounds.csv, and total_bits. Unknown values are NaN."""
        return _table(self._columns)

    @cached_property
    def _columns(self) -> dict[str, np.ndarray]:
        import numpy as np

        with open(self.path / "rounds.csv", encoding="utf-8", newline="") as file:
            header, *lines = csv.reader(file)
        cells = [[float(cell or "nan") for cell in line] for line in lines]
        columns = dict(zip(header, np.array(cells).T))
        up, down, gossip = (np.nan_to_num(columns[key]) for key in ("up_bits", "down_bits", "gossip_bits"))
        columns["total_bits"] = up + down + gossip
        return columns

    @cached_property
    def model(self) -> dict[str, np.ndarray]:
        """The arrays of the final model: those of a torch module by its own names, and that of a model of one vector as
        x."""
        import numpy as np

        if tensorfile.exists(self.path / MODULE):
            return tensorfile.read(self.path / MODULE)
        with np.load(self.path / "model.npz") as arrays:
            return dict(arrays)

    def __repr__(self) -> str:
        return f"Run({str(self.path)!r})"

    def _repr_html_(self) -> str:
        """What a notebook shows: the report with its figures."""
        report = (self.path / "report.html").read_text(encoding="utf-8")
        return f'<iframe srcdoc="{html.escape(report)}" style="width: 100%; height: 40em; border: 0"></iframe>'


class Runs(list[Run]):
    """A list of runs, with their rounds in one table."""

    @property
    def rounds(self) -> Table:
        """The rounds of all runs in one table, whose first columns are run (the directory's name), method and seed."""
        import numpy as np

        columns: dict[str, list[np.ndarray]] = {}
        names = dict.fromkeys(name for run in self for name in run._columns)
        for run in self:
            count = len(run._columns["round"])
            of_run = {"run": run.path.name, "method": run.summary["method"], "seed": run.summary["seed"]}
            for name, value in of_run.items():
                columns.setdefault(name, []).append(np.full(count, value))
            for name in names:
                columns.setdefault(name, []).append(run._columns.get(name, np.full(count, np.nan)))
        return _table({name: np.concatenate(parts) for name, parts in columns.items()})


def _table(columns: dict[str, np.ndarray]) -> Table:
    try:
        import pandas
    except ImportError:
        return columns
    return pandas.DataFrame(columns)


def read(*patterns: str | Path) -> Runs:
    """The runs in some directories, such as `read("runs/mine-*")`, in the order of their names.

    A sweep's directory gives its best runs, as in `laconic compare`. Directories without a finished run are left out.
    """
    found = sorted(
        Path(path)
        for pattern in patterns
        for path in ([pattern] if os.path.exists(pattern) else glob.glob(str(pattern)))
    )
    if not (runs := Runs(Run(path) for each in found for path in _best(each) if (path / "summary.json").is_file())):
        raise FileNotFoundError(f"there is no run that has ended in {', '.join(map(str, patterns))}")
    return runs


def _best(directory: Path) -> list[Path]:
    """The directories of a sweep's best runs, or the directory itself."""
    if not (sweep := directory / "sweep.json").is_file():
        return [directory]
    with open(sweep, encoding="utf-8") as file:
        return [directory / run for runs in json.load(file)["best"].values() for run in runs]


def run(
    file: str | Path,
    overrides: Mapping[str, Any] | None = None,
    *,
    out: str | Path | None = None,
    **sections: Any,
) -> Run:
    """Runs an experiment file on this machine and waits for its end.

    run("mine.conf", method={"type": "ef21", "up": {"type": "top-k", "ratio": 0.05}}, seed=3)
    run("mine.conf", {"method.step": 0.1, "stop.gap": 1e-6})

    overrides, sections: replace the file's settings, by path or by name; None removes one. In the keys of sections an
        underscore stands for a dash.
    out: the run directory, new or empty; runs/NAME-TIMESTAMP by default.

    It prints the run's progress, and after an interruption how to resume. A run that diverged is returned too: see
    `summary["outcome"]`. In a notebook the result shows the report.
    """
    command = [*program.find(), "run", str(file), "--json"]
    for path, value in {**(overrides or {}), **_dashed(sections)}.items():
        command += ["--set", f"{path}={json.dumps(value, default=_plain)}"]
    if out is not None:
        command += ["--out", str(out)]
    code, output, errors = _run_command(command)
    if code not in (0, 1) or not output.strip():
        reasons = [line for line in errors.splitlines() if line.startswith("laconic: ")]
        raise RuntimeError("\n".join(reasons) or errors or f"laconic ended with exit code {code}")
    return Run(json.loads(output.splitlines()[-1])["run_directory"])


def _run_command(command: list[str]) -> tuple[int, str, str]:
    """Runs a command, and shows its progress lines. Returns its exit code, standard output and standard error."""
    errors = []
    with (
        tempfile.TemporaryFile("w+", encoding="utf-8") as output,
        subprocess.Popen(command, stdout=output, stderr=subprocess.PIPE, encoding="utf-8") as program,
    ):
        assert program.stderr is not None
        try:
            for line in program.stderr:
                errors.append(line)
                if not line.startswith("laconic: "):
                    print(line, end="", file=sys.stderr, flush=True)
        except KeyboardInterrupt:
            program.send_signal(signal.SIGINT)  # A terminal has sent it already, a notebook may not have.
            print(program.stderr.read(), end="", file=sys.stderr)
            raise
        program.wait()
        output.seek(0)
        return program.returncode, output.read(), "".join(errors)


def _plain(value: Any) -> Any:
    """Converts NumPy's numbers and arrays, and paths, for JSON."""
    return value.tolist() if hasattr(value, "tolist") else os.fspath(value)


def _dashed(value: Any) -> Any:
    return (
        {key.replace("_", "-"): _dashed(each) for key, each in value.items()} if isinstance(value, Mapping) else value
    )
