"""Trains a tensor with more than 2^31 entries by token, through a stop and its continuation.

The model is zero but for some patches, which two machines change before the stop and after it. In the end both scripts
and both machines' files must have the same model: each change at its index and with its sign, and else only zeros.
The exit code is 1 if they do not. `--entries 30000000 --boundary 16777216` is a rehearsal.
"""

from __future__ import annotations

import argparse
import math
import os
import pickle
import signal
import sys
import tempfile
from pathlib import Path

from gpu_jobs import results
from gpu_jobs.jobs import STOPPED, Job, limited_links
from gpu_jobs.part import Part
from gpu_jobs.table import Failure, require
from gpu_jobs.watch import Watch
from rig import launcher, pairs
from rig.paths import LACONIC

from billions.places import AFTER, BEFORE, MARGIN, Entries, Places

SCRIPT = Path(__file__).with_name("zeros.py")
LINK_MBIT = 100
"""It keeps the first fragments, and so the windows, small. Messages of zeros do not fill it."""


def begin(job: Job, phase: str) -> None:
    for number, folder in enumerate(job.folders):
        (folder / "writer").write_text(f"{number} {phase}")
        (folder / "arrived").unlink(missing_ok=True)


def have_arrived(job: Job) -> bool:
    """Whether each script's model has the other machine's changes from before the stop."""
    return all((folder / "arrived").exists() for folder in job.folders)


def train(job: Job, watch: Watch, first: list[str]) -> None:
    begin(job, BEFORE)
    with watch.phase("the start"):
        job.start_by_token(first)
        job.await_steps()
    with watch.phase("the training"):
        job.wait("the changes' arrival", lambda: have_arrived(job))
    with watch.phase("the stop"):
        job.ask("stop")
        job.await_end(STOPPED)
    begin(job, AFTER)
    with watch.phase("the continuation"):
        job.join(0)
        job.join(1)
        job.await_steps()
    require(have_arrived(job), "the continued run lacks changes from before the stop")
    with watch.phase("the last steps and the end"):
        job.await_end()


def check(job: Job, part: Part, places: Places) -> None:
    models: dict[str, Entries] = {}
    for folder in job.folders:
        models[f"the script of {folder.name}"] = pickle.loads((folder / "found").read_bytes())
        files = results.files_of(folder)
        with results.opened(files) as tensors:
            sizes = {name: math.prod(each.get_shape()) for name, each in tensors.items()}
            require(sizes == places.sizes, f"the result of {folder.name} has the tensors {sizes}")
            models[f"{' + '.join(each.name for each in files)} of {folder.name}"] = places.find(tensors)
    for name, found in models.items():
        faults = places.faults(found)
        require(not faults, "\n    ".join([f"in {name}:", *faults]))
        require(found == next(iter(models.values())), f"{name} differs from the first script's model")
        part.say(f"{name} has all {sum(map(len, found.values()))} changes, and else only zeros")


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "billions", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--entries", type=pairs.count, default=2_300_000_000, help="(default: 2300000000)")
    parser.add_argument("--boundary", type=pairs.count, default=1 << 31, help="(default: 2^31)")
    parser.add_argument("--dtype", choices=["float32", "bfloat16"], default="float32", help="(default: float32)")
    parser.add_argument("--minutes", type=pairs.count, default=60, help="the time limit (default: 60)")
    parser.add_argument("--options", default="", help="for the first machine's command")
    parser.add_argument("--out", type=Path, help="a new folder that keeps the logs")
    given = parser.parse_args()
    if min(given.boundary, given.entries - given.boundary) < 8 * MARGIN:
        parser.error(f"--boundary needs {8 * MARGIN} entries on each side")
    if given.out:
        try:
            given.out.mkdir(parents=True)
        except OSError as error:
            parser.error(f"the folder {given.out} cannot be made: {error.strerror}")
    return given


def main() -> None:
    given = parse()
    os.environ.setdefault("LACONIC_PYTHON", sys.executable)
    os.environ.update(CUDA_VISIBLE_DEVICES="", OMP_NUM_THREADS="1")
    launcher.build(LACONIC)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    script = [str(SCRIPT), f"--entries={given.entries}", f"--boundary={given.boundary}", f"--dtype={given.dtype}"]
    with tempfile.TemporaryDirectory() as temporary:
        part = Part((given.out or Path(temporary)).resolve(), is_tiny=False, limit=60 * given.minutes)
        with Job(part, "job", 2, script, math.inf) as job:
            watch = Watch(part, job)
            try:
                train(job, watch, [*limited_links(range(1, 2), LINK_MBIT), *given.options.split()])
                with watch.phase("the check"):
                    check(job, part, Places(given.entries, given.boundary))
            except Failure as failure:
                sys.exit(f"billions: {failure}")
            except KeyboardInterrupt:
                sys.exit(130)
    print(*(f"{seconds:6.0f} s  {name}" for name, seconds in watch.seconds.items()), watch.peaks, sep="\n")


if __name__ == "__main__":
    main()
