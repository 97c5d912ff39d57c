"""Checks and measures Laconic on this machine's GPU, with whole jobs by token.

  checks  the device's tests, and a job for each kind of script, beside that script alone
  speed   GPTs of 124 million and of one billion parameters, on links of 100 Mbit/s and 1 Gbit/s
  worth   four machines beside one machine, all-reduce and DiLoCo
  ways    a loop, both trainers, bfloat16, LoRA, a group, own data and a ring, with stand-ins that need no GPU
  large   the largest GPT that fits twice, with over 2^31 parameters; it loses a machine, and gets it back
  pack    writes these five parts, Laconic and a Java runtime, for a machine without a network or Java

Without a part it runs the first four. Each ends within nine minutes on one large GPU, goes on after a failure, prints
one table, and leaves its logs in OUT/PART.tar.gz. The exit code is 1 if a row has failed.
"""

from __future__ import annotations

import argparse
import math
import os
import shutil
import signal
import sys
import tarfile
import tempfile
from importlib import import_module, util
from pathlib import Path
from typing import NoReturn

from rig import launcher
from rig.paths import LACONIC, ROOT

from gpu_jobs.part import Part

USUAL_PARTS = "checks", "speed", "worth", "ways"
PARTS = *USUAL_PARTS, "large"
PACKAGES = "numpy", "torch", "safetensors", "tokenizers"
LOGS = "output-*", "*.txt", "*.json", "*.csv", "*.conf", "*.log"
NAME = os.environ.get("GPU_COMMAND", ".ci/gpu")
"""As the user has typed it. A pack has another command."""


def refuse(sentence: str) -> NoReturn:
    print(f"{NAME}: {sentence}", file=sys.stderr)
    sys.exit(2)


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(NAME, description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART")
    parser.add_argument("--tiny", action="store_true", help="rehearses on the CPU, with tiny models")
    parser.add_argument("--only", metavar="ROWS", help="of checks, speed or ways, such as autocast,ring")
    parser.add_argument("--billions", type=float, help="of parameters, for large (default: as many as fit)")
    parser.add_argument("--out", type=Path, default=ROOT / "target/gpu", help="(default: target/gpu, or beside a pack)")
    args = parser.parse_args()
    if unknown := set(args.parts) - {*PARTS, "pack"}:
        refuse(f"{min(unknown)} is no part; there are {', '.join(PARTS)} and pack")
    if "pack" in args.parts and (len(args.parts) > 1 or args.tiny):
        refuse("pack takes only --out")
    if args.only and args.parts not in (["checks"], ["speed"], ["ways"]):
        refuse("--only needs one part: checks, speed or ways")
    if args.billions is not None and (args.parts != ["large"] or args.tiny or not 0 < args.billions < math.inf):
        refuse("--billions needs a number above 0, and the part large without --tiny")
    try:
        args.out.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        refuse(f"the folder {args.out} cannot be made: {error.strerror}")
    return args


def describe_machine(is_tiny: bool) -> str:
    """Refuses a machine without a GPU, unless the parts are tiny."""
    import torch
    from laconic import _device

    if not is_tiny and not torch.cuda.is_available():
        refuse(f"there is no GPU: {_device.why_no_gpu()}. --tiny rehearses on the CPU")
    device = "the CPU" if is_tiny else torch.cuda.get_device_name()
    return (
        f"{device}, {len(os.sched_getaffinity(0))} cores, Python {sys.version.split()[0]}, PyTorch {torch.__version__}"
    )


def chosen_rows(part: str, only: str | None) -> list[str]:
    rows: list[str] = list(import_module(f"gpu_jobs.{part}").ROWS)
    if unknown := set(only.split(",") if only else ()) - set(rows):
        refuse(f"{part} has no row {min(unknown)}; there are {', '.join(rows)}")
    return [row for row in rows if not only or row in only.split(",")]


def run(name: str, rows: list[str], machine: str, args: argparse.Namespace) -> bool:
    """Returns whether all rows have passed."""
    print(f"{name} begins on {machine}", flush=True)
    folder = Path(tempfile.mkdtemp(prefix=f"laconic-{name}-"))
    archive = args.out / f"{name}.tar.gz"
    try:
        part = Part(folder, args.tiny, args.billions or 0)
        table = import_module(f"gpu_jobs.{name}").run(part, rows)
        text = f"{name} on {machine}, in {part.seconds():.0f} s\n\n{table}\n"
        (folder / "table.txt").write_text(text)
        print(f"\n{text}")
        return not table.failures
    finally:
        with tarfile.open(archive, "w:gz") as logs:
            for file in sorted({each for pattern in LOGS for each in folder.rglob(pattern)}):
                logs.add(file, name / file.relative_to(folder))
        shutil.rmtree(folder)
        print(f"the logs are in {archive}", flush=True)


def main() -> None:
    args = parse()
    if args.parts == ["pack"]:
        from gpu_jobs import pack

        pack.write(args.out)
        return
    if missing := [name for name in PACKAGES if not util.find_spec(name)]:
        refuse(f"{sys.executable} lacks {', '.join(missing)}; LACONIC_PYTHON can name another Python")
    args.tiny = args.tiny or args.parts == ["ways"] and not import_module("torch").cuda.is_available()
    if args.tiny:
        os.environ.update(CUDA_VISIBLE_DEVICES="", OMP_NUM_THREADS="1")
    os.environ.setdefault("LACONIC_PYTHON", sys.executable)
    machine = describe_machine(args.tiny)
    parts = {part: chosen_rows(part, args.only) for part in args.parts or USUAL_PARTS}
    launcher.build(LACONIC)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        passed = [run(part, rows, machine, args) for part, rows in parts.items()]
    except KeyboardInterrupt:
        sys.exit(130)
    sys.exit(0 if all(passed) else 1)


if __name__ == "__main__":
    main()
