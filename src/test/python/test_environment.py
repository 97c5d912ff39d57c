"""Tests of a project's virtual environment, with pip and uv. All packages are made here."""

import hashlib
import os
import select
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

import laconic
from laconic._environment import Refusal
from laconic._environment.command import provide
from laconic._environment.requirements import Requirements

OFFLINE = "--no-index\n--find-links wheels\n"
BACKEND = """
import pathlib, shutil

def build_wheel(wheel_directory, config_settings=None, metadata_directory=None):
    pathlib.Path("litter").touch()
    return pathlib.Path(shutil.copy("built-1-py3-none-any.whl", wheel_directory)).name
"""


def write_wheel(folder: Path, name: str, version: int) -> Path:
    folder.mkdir(exist_ok=True)
    file, info = folder / f"{name}-{version}-py3-none-any.whl", f"{name}-{version}.dist-info"
    with zipfile.ZipFile(file, "w") as wheel:
        wheel.writestr(f"{name}/__init__.py", f"version = {version}")
        wheel.writestr(f"{info}/METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n")
        wheel.writestr(f"{info}/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        wheel.writestr(f"{info}/RECORD", "")
    return file


@pytest.fixture
def project(tmp_path, monkeypatch):
    folder = tmp_path / "my project"
    folder.mkdir()
    for name, version in [("numpy", 1), ("tiny", 1), ("tiny", 2)]:
        write_wheel(folder / "wheels", name, version)
    for name in [name for name in os.environ if name.startswith(("PIP_", "UV_"))]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("PIP_CONFIG_FILE", os.devnull)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    (tmp_path / "bin").mkdir()
    monkeypatch.setenv("PATH", str(tmp_path / "bin"))
    return folder


@pytest.fixture
def environments(tmp_path):
    return tmp_path / "my environments"


UV = shutil.which("uv", path=f"{Path(sys.executable).parent}:{os.environ['PATH']}")


@pytest.fixture
def uv(project, tmp_path):
    if not UV:
        pytest.skip("there is no uv here")
    (tmp_path / "bin" / "uv").write_text(f'#!/bin/sh\nPATH=/usr/bin:/bin exec "{UV}" "$@"')
    (tmp_path / "bin" / "uv").chmod(0o755)


def printed(python: Path, code: str) -> str:
    return subprocess.run([python, "-IBc", code], stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


@pytest.mark.parametrize("installer", ["pip", "uv"])
def test_a_project_gets_its_packages_and_numpy_and_stays_as_it_is(project, environments, installer, request, capsys):
    if installer == "uv":
        request.getfixturevalue("uv")
    write_wheel(project / "local", "built", 1)
    write_wheel(project, "archive", 1)
    (project / "local" / "backend.py").write_text(BACKEND)
    (project / "local" / "pyproject.toml").write_text(
        '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]'
    )
    (project / "own.py").touch()
    (project / "limits.txt").write_text("tiny<2")
    (project / "requirements.txt").write_text(
        OFFLINE + "tiny\nlaconic\n-c limits.txt\n-e .\n./archive-1-py3-none-any.whl\n"
        "-e ./local[none]; python_version > '3'"
    )
    before = sorted(project.rglob("*"))
    python = provide(project, environments)
    imports = "import archive, built, numpy, own, tiny, importlib.util as u; print(tiny.version, u.find_spec('pytest'))"
    assert printed(python, imports) == "1 None"
    assert sorted(project.rglob("*")) == before
    output = capsys.readouterr().out
    assert f"by {installer}" in output and "laconic in requirements.txt is left out" in output and "tiny" in output
    assert provide(project, environments) == python
    assert "installing" not in capsys.readouterr().out


def test_a_changed_included_file_gives_a_new_environment_and_keeps_the_former(project, environments, uv):
    (project / "requirements.txt").write_text(OFFLINE + "-r more.txt")
    pythons = []
    for version in (1, 2):
        checksum = hashlib.sha256((project / f"wheels/tiny-{version}-py3-none-any.whl").read_bytes()).hexdigest()
        (project / "more.txt").write_text(f"--require-hashes\ntiny=={version} \\\n  --hash=sha256:{checksum}")
        pythons.append(provide(project, environments))
    assert [printed(python, "import numpy, tiny; print(tiny.version)") for python in pythons] == ["1", "2"]


def test_a_failed_installation_names_the_package_and_leaves_no_environment(project, environments, uv):
    (project / "requirements.txt").write_text(OFFLINE + "absent")
    with pytest.raises(Refusal, match="requirements.txt cannot be installed: .*absent"):
        provide(project, environments)
    assert [each.suffix for each in environments.iterdir()] == [".lock"]


def test_a_waiting_process_installs_when_the_first_has_lost_its_jvm(project, environments, uv, tmp_path):
    (project / "requirements.txt").write_text(OFFLINE + "tiny")
    os.mkfifo(tmp_path / "witness")
    witness = os.open(tmp_path / "witness", os.O_RDONLY | os.O_NONBLOCK)
    (tmp_path / "uv").write_text(
        f'#!/bin/sh\n[ "$1" = pip ] || exec "{tmp_path}/bin/uv" "$@"\n'
        f'exec 3>"{tmp_path}/witness"; echo hanging; exec /bin/sleep 600'
    )
    (tmp_path / "uv").chmod(0o755)

    def start(path: Path, until: str) -> subprocess.Popen:
        launcher = f"import sys; sys.path += {laconic.__path__}; from _environment.command import main; main()"
        command = [sys.executable, "-uc", launcher, project, environments, tmp_path / "answer"]
        variables = {**os.environ, "PATH": str(path)}
        process = subprocess.Popen(command, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        assert any(until in line for line in process.stdout)
        return process

    with start(tmp_path, until="hanging") as first, start(tmp_path / "bin", until="waiting") as second:
        first.stdin.close()
        assert second.wait(60) == 0
    assert select.select([witness], [], [], 60)[0], "the first installer still has the pipe"
    os.close(witness)
    assert printed(Path((tmp_path / "answer").read_text()), "import tiny; print(tiny.version)") == "2"


@pytest.mark.parametrize(
    ("line", "packages"),
    [
        ("laconic", []),
        ("Laconic_Training >= 0.3  # the trainer", []),
        ("laconic-training[java,torch]==0.3.0", ["torch>=2.11"]),
        ("laconic-training @ git+https://127.0.0.1/laconic", []),
        ("-e git+https://127.0.0.1/laconic#egg=laconic-training", []),
        ("./laconic_training-0.3.0-py3-none-any.whl", []),
        ("laconic-extras", ["laconic-extras"]),
        ("wheels", ["wheels"]),
        ("tiny @ https://127.0.0.1/laconic/tiny.zip", ["tiny @ https://127.0.0.1/laconic/tiny.zip"]),
        ("# a comment \\\ntiny\n-r requirements.txt", ["tiny"]),
    ],
)
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
def test_only_laconic_is_left_out(project, line, packages, encoding):
    (project / "requirements.txt").write_text(line, encoding=encoding)
    assert Requirements(project).packages == packages


def test_pyproject_serves_without_requirements_txt_or_where_that_names_the_project(project):
    (project / "pyproject.toml").write_text(
        '[project]\nname = "my_own"\ndependencies = ["tiny>1", "laconic-training"]\n'
        'optional-dependencies = { more = ["my-own[more,most]"], most = ["other"], unused = ["absent"] }'
    )
    assert Requirements(project).packages == ["tiny>1"]
    (project / "requirements.txt").write_text("first")
    assert Requirements(project).packages == ["first"]
    (project / "requirements.txt").write_text(".[more]")
    (project / "src").mkdir()
    assert Requirements(project).packages == ["tiny>1", "other"]
    assert Requirements(project).import_path == project / "src"


def test_the_digest_follows_local_packages_but_not_comments(project):
    (project / "requirements.txt").write_text("./wheels")
    digest = Requirements(project).digest()
    (project / "requirements.txt").write_text("./wheels  # a comment")
    assert Requirements(project).digest() == digest
    (project / "wheels" / "numpy-1-py3-none-any.whl").write_text("other")
    assert Requirements(project).digest() != digest


@pytest.mark.parametrize(
    ("name", "text", "sentence"),
    [
        ("setup.py", "", "has neither requirements.txt nor pyproject.toml"),
        ("requirements.txt", "-r absent.txt", "includes absent.txt, but .* is no file"),
        ("pyproject.toml", "[project", "pyproject.toml cannot be read"),
        ("pyproject.toml", "[tool.poetry]", "lists no dependencies under"),
        ("pyproject.toml", '[project]\ndynamic = ["dependencies"]', "lists no dependencies under"),
        ("pyproject.toml", '[project]\ndependencies = "tiny"', "no list of strings"),
    ],
)
def test_bad_requirements_are_refused_before_any_work(project, environments, name, text, sentence):
    (project / name).write_text(text)
    with pytest.raises(Refusal, match=sentence):
        provide(project, environments)
    assert not environments.exists()
