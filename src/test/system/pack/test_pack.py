"""Uses the files of `.ci/gpu pack` with the Python in OLDEST_PYTHON, where the PATH has no Java."""

import os
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest
from rig.paths import ROOT

PYTHON = Path(os.environ["OLDEST_PYTHON"])


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    folder = tmp_path_factory.mktemp("node")
    subprocess.run([ROOT / ".ci/gpu", "pack", "--out", folder], check=True)
    return folder


@pytest.fixture(scope="module")
def without_java(tmp_path_factory):
    """Runs a command in a folder."""
    programs = tmp_path_factory.mktemp("bin")
    for program in Path("/usr/bin").iterdir():
        if "jvm" not in program.resolve().parts:
            (programs / program.name).symlink_to(program)
    variables = {"PATH": f"{PYTHON.parent}:{programs}", "HOME": str(tmp_path_factory.mktemp("home"))}
    assert not shutil.which("java", path=variables["PATH"])

    def run(folder, *words):
        done = subprocess.run(words, cwd=folder, env=variables, check=False, capture_output=True, text=True)
        print(done.stdout, done.stderr)
        return done

    return run


def test_the_files_fit_a_small_upload(node):
    sizes = [file.stat().st_size for file in node.glob("laconic-gpu.*")]
    assert max(sizes) <= 25e6 and sum(sizes) < 50e6


@pytest.mark.parametrize(
    ("harm", "cause"), [(Path.unlink, "is missing"), (lambda file: file.write_text("?"), "is damaged")]
)
def test_a_bad_copy_is_refused(node, without_java, tmp_path, harm, cause):
    for file in node.glob("laconic-gpu.*"):
        shutil.copy(file, tmp_path)
    harm(tmp_path / "laconic-gpu.2")

    done = without_java(tmp_path, "python3", "laconic-gpu.py", "--tiny")

    assert done.returncode == 2 and f"laconic-gpu.2 {cause}" in done.stderr
    assert not (tmp_path / "laconic-gpu").exists()


@pytest.mark.parametrize("part", ["checks", "speed", "worth", "large"])
def test_a_part_passes_at_the_tiny_size(node, without_java, part):
    assert without_java(node, "python3", "laconic-gpu.py", part, "--tiny").returncode == 0
    with tarfile.open(node / f"{part}.tar.gz") as logs:
        assert "Python 3.12" in logs.extractfile(f"{part}/table.txt").read().decode()


def test_a_way_passes_without_a_gpu(node, without_java):
    assert without_java(node, "python3", "laconic-gpu.py", "ways", "--only", "loop-3M").returncode == 0


def test_the_demonstration_ends_with_its_table(node, without_java):
    assert without_java(node, "python3", "laconic-gpu.py", "unpack").returncode == 0
    done = without_java(node, "laconic-gpu/laconic", "try")
    assert done.returncode == 0 and "all-reduce, same batches" in done.stdout
