"""Unpacks Laconic into the folder laconic-gpu beside this file, and checks it on the GPU with this Python.

With the argument "unpack" it only unpacks. Other arguments go to .ci/gpu. It needs neither a network nor Java.
"""

from __future__ import annotations

import hashlib
import io
import json
import os
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

INDEX = "laconic-gpu.json"
"""Has each piece's SHA-256, in the order of the pieces."""


def unpack(here: Path, tree: Path) -> None:
    """Replaces a tree of other pieces."""
    index = _read(here / INDEX)
    if (tree / INDEX).exists() and (tree / INDEX).read_bytes() == index:
        return
    content = io.BytesIO()
    for name, digest in json.loads(index).items():
        piece = _read(here / name)
        if hashlib.sha256(piece).hexdigest() != digest:
            raise OSError(f"{here / name} is damaged, or of another pack; copy it again")
        content.write(piece)
    print(f"unpacking into {tree}", flush=True)
    content.seek(0)
    with tarfile.open(fileobj=content) as tar:
        for name in {each.partition("/")[0] for each in tar.getnames()}:  # A user's own files stay.
            shutil.rmtree(tree / name, ignore_errors=True)
        tar.extractall(tree, filter="tar")
    # Java's own archives of classes, which shorten each start. Heaps from 32 GB on need the second.
    for pointers in "-XX:+UseCompressedOops", "-XX:-UseCompressedOops":
        words = tree / "java-runtime/bin/java", "-Xshare:dump", "-Xmx128m", pointers
        subprocess.run(words, check=True, stdout=subprocess.DEVNULL)
    (tree / INDEX).write_bytes(index)


def _read(file: Path) -> bytes:
    if not file.is_file():
        raise OSError(f"{file} is missing; copy all files laconic-gpu.* into one folder")
    return file.read_bytes()


def main() -> None:
    here = Path(__file__).resolve().parent
    tree = here / "laconic-gpu"
    try:
        if sys.version_info < (3, 12):  # noqa: UP036 (any Python may run this file)
            raise OSError(f"Laconic needs Python 3.12 or newer, and {sys.executable} is {sys.version.split()[0]}")
        unpack(here, tree)
    except (OSError, subprocess.CalledProcessError) as error:
        print(f"laconic-gpu.py: {error}", file=sys.stderr)
        sys.exit(2)
    if sys.argv[1:] == ["unpack"]:
        print(f"the command laconic is {tree / 'laconic'}")
        return
    gpu = str(tree / ".ci/gpu")
    variables = {**os.environ, "LACONIC_PYTHON": sys.executable, "GPU_COMMAND": "laconic-gpu.py"}
    os.execve(gpu, [gpu, "--out", str(here), *sys.argv[1:]], variables)


if __name__ == "__main__":
    main()
