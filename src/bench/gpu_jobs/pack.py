"""The part `pack`: Laconic, a Java runtime and the other parts, in files that fit a small upload."""

from __future__ import annotations

import hashlib
import io
import json
import lzma
import os
import shutil
import sys
import tarfile
import tempfile
import zipfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import java_runtime
from rig import launcher
from rig.paths import LACONIC, ROOT

from gpu_jobs import unpack

PIECE_BYTES = 16_000_000
STREAM_BYTES = 32 << 20
SOURCES = (
    *("laconic", "LICENSE", "NOTICE", ".ci/gpu", ".ci/bench", ".ci/forked_python.py"),
    *("src/main/python/laconic", "src/bench/gpu_jobs", "src/test/python", "src/test/system/rig"),
)


def write(out: Path) -> None:
    launcher.build(LACONIC)
    with tempfile.TemporaryDirectory() as scratch:
        tree = Path(scratch, "tree")
        _gather(tree)
        print("compressing, which takes some minutes", flush=True)
        content = _compressed(tree)
    for old in out.glob("laconic-gpu.*"):
        old.unlink()
    pieces = {
        f"laconic-gpu.{number}": content[start : start + PIECE_BYTES]
        for number, start in enumerate(range(0, len(content), PIECE_BYTES), 1)
    }
    for name, piece in pieces.items():
        (out / name).write_bytes(piece)
        print(f"{len(piece) / 1e6:5.1f} MB  {out / name}")
    (out / unpack.INDEX).write_text(
        json.dumps({name: hashlib.sha256(each).hexdigest() for name, each in pieces.items()})
    )
    shutil.copyfile(unpack.__file__, out / "laconic-gpu.py")
    print(f"Copy {out}/laconic-gpu.* into one folder of the GPU machine, and type there: python3 laconic-gpu.py")


def _compressed(tree: Path) -> bytes:
    """A tar archive as several streams of xz, which the cores compress at once."""
    plain = io.BytesIO()
    with tarfile.open(fileobj=plain, mode="w") as tar:
        for each in sorted(tree.iterdir()):
            tar.add(each, each.name)
    plain.seek(0)
    with ThreadPoolExecutor(os.cpu_count()) as threads:
        return b"".join(threads.map(lzma.compress, iter(lambda: plain.read(STREAM_BYTES), b"")))


def _gather(tree: Path) -> None:
    for name in SOURCES:
        (tree / name).parent.mkdir(parents=True, exist_ok=True)
        if (ROOT / name).is_dir():
            shutil.copytree(ROOT / name, tree / name, ignore=shutil.ignore_patterns("__pycache__", ".*_cache"))
        else:
            shutil.copy(ROOT / name, tree / name)
    # xz compresses the whole jar far better than zip does each class.
    with zipfile.ZipFile(ROOT / "target/laconic.jar") as jar, zipfile.ZipFile(tree / "laconic.jar", "w") as stored:
        for entry in jar.infolist():
            stored.writestr(entry, jar.read(entry), zipfile.ZIP_STORED)
    jdk = _jdk()
    print(f"making a Java runtime from {jdk}", flush=True)
    try:
        java_runtime.make(jdk, tree / "java-runtime")
    except java_runtime.UnfitJdk as error:
        print(f".ci/gpu: {jdk} {error}; LACONIC_WHEEL_JDK can name a JDK of Eclipse Temurin", file=sys.stderr)
        sys.exit(2)
    for archive in tree.glob("java-runtime/lib/server/*.jsa"):  # Unpacking makes them again.
        archive.unlink()


def _jdk() -> Path:
    """The JDK that the launcher uses, unless a variable names another."""
    named = os.environ.get("LACONIC_WHEEL_JDK") or os.environ.get("JAVA_HOME")
    return Path(named) if named else Path(shutil.which("java") or "java").resolve().parents[1]
