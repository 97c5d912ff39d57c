"""Makes the Java runtime of a platform wheel from a JDK, and finds the wheel's platform tag."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from pathlib import Path

JLINK_OPTIONS = Path(__file__).resolve().parents[3] / "cluster-config" / "image" / "jlink-options.txt"
GLIBC = re.compile(r"lib(c|dl|m|pthread|rt)\.so\.\d|ld-linux.*|ld64\.so\.\d")
OLDEST_GLIBC = 17
"""The oldest minor version of glibc 2 for which pip knows a tag on every architecture."""
TOOL_SECONDS = 600


class UnfitJdk(Exception):
    """The message says why, and continues a sentence about the JDK."""


def make(jdk: Path, runtime: Path) -> str:
    """Makes the folder `runtime`, and returns its platform tag."""
    release = _release(jdk)
    _run(jdk / "bin" / "jlink", f"@{JLINK_OPTIONS}", "--output", runtime)  # The wheel compresses better than jlink.
    tag = f"manylinux_2_{glibc_needed(runtime)}_{release['OS_ARCH']}"
    # A JDK from a distribution's package has the authorities that this machine trusts. Laconic needs none of them.
    (runtime / "lib" / "security" / "cacerts").unlink(missing_ok=True)
    # Java's own archives of classes. Heaps from 32 GB on need the second.
    for pointers in ("-XX:+UseCompressedOops", "-XX:-UseCompressedOops"):
        _run(runtime / "bin" / "java", "-Xshare:dump", "-Xmx128m", pointers)
    _add_notices(jdk, release, runtime / "legal")
    return tag


def glibc_needed(folder: Path) -> int:
    """The minor version of glibc 2 that a folder's binaries need. They must need no other library of the system."""
    binaries = [file for file in sorted(folder.rglob("*")) if _is_binary(file)]
    needs = _run("readelf", "--wide", "--dynamic", "--version-info", *binaries)
    libraries = set(re.findall(r"\(NEEDED\).*\[(.+)\]", needs)) - {file.name for file in binaries}
    foreign = sorted(name for name in libraries if not GLIBC.fullmatch(name))
    if foreign:
        raise UnfitJdk(f"needs {', '.join(foreign)} of this machine")
    needs = needs.replace("GLIBC_ABI_DT_RELR", "GLIBC_2.36")  # the version that introduced these relocations
    return max([OLDEST_GLIBC, *map(int, re.findall(r"\bGLIBC_2\.(\d+)", needs))])


def _release(jdk: Path) -> dict[str, str]:
    """The entries of a fit JDK's file `release`."""
    if not (jdk / "release").is_file() or not (jdk / "bin" / "jlink").is_file():
        raise UnfitJdk("is no folder with bin/jlink and the file release")
    release = dict(re.findall(r'^(\w+)="(.*)"$', (jdk / "release").read_text(), re.MULTILINE))
    version = re.match(r"\d+", release.get("JAVA_VERSION", ""))
    if not version or int(version[0]) < 25:
        raise UnfitJdk("is older than Java 25")
    if release.get("OS_NAME") != "Linux" or sys.platform != "linux":
        raise UnfitJdk("is not for Linux, or this machine has no Linux")
    if not (jdk / "legal" / "java.base" / "LICENSE").is_file():
        raise UnfitJdk("lacks its licence in legal/java.base/LICENSE")
    if not release.get("SOURCE_REPO"):
        raise UnfitJdk("does not say where its source is (SOURCE_REPO in the file release)")
    return release


def _add_notices(jdk: Path, release: dict[str, str], legal: Path) -> None:
    if (jdk / "NOTICE").is_file():
        shutil.copyfile(jdk / "NOTICE", legal / "NOTICE")
    names = ["IMPLEMENTOR", "JAVA_RUNTIME_VERSION", "SOURCE_REPO", "SOURCE", "BUILD_SOURCE_REPO", "BUILD_SOURCE"]
    origin = "".join(f"{name}={release[name]}\n" for name in names if name in release)
    (legal / "SOURCE").write_text(
        f"jlink made this runtime from the following JDK. Its source is there too.\n\n{origin}"
    )


def _is_binary(file: Path) -> bool:
    if not file.is_file():
        return False
    with file.open("rb") as content:
        return content.read(4) == b"\x7fELF"


def _run(*command: str | Path) -> str:
    name = Path(command[0]).name
    try:
        done = subprocess.run(
            command, check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=TOOL_SECONDS
        )
    except (OSError, subprocess.TimeoutExpired) as e:
        raise UnfitJdk(f"cannot be trimmed, because {name} does not run ({e})") from e
    if done.returncode != 0:
        raise UnfitJdk(f"cannot be trimmed, because {name} fails ({' '.join(done.stdout.splitlines()[-2:])})")
    return done.stdout
