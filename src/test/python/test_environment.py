"""Tests of a project's virtual environment, with pip and uv. All packages are made here."""

import hashlib
import os
import select
import shutil
import subprocess
import sys
import sysconfig
import tarfile
import zipfile
from importlib.metadata import distribution
from pathlib import Path

import pytest

import laconic
from laconic._environment import Refusal
from laconic._environment.command import provide
from laconic._environment.requirements import Requirements

OFFLINE = "--no-index\n--find-links wheels\n"
SETUPTOOLS = '[build-system]\nrequires = ["setuptools"]\nbuild-backend = "setuptools.build_meta"\n'
SHOP = '[project]\nname = "shop"\nversion = "0.1"\n'
OWN = "import shop, importlib.metadata as m; print(m.version('shop'), shop.__file__)"
UV = shutil.which("uv", path=f"{Path(sys.executable).parent}:{os.environ['PATH']}")


def write_wheel(folder: Path, name: str, version: int, files: dict[str, str] | None = None) -> Path:
    folder.mkdir(parents=True, exist_ok=True)
    file, info = folder / f"{name}-{version}-py3-none-any.whl", f"{name}-{version}.dist-info"
    with zipfile.ZipFile(file, "w") as wheel:
        for path, text in (files or {f"{name}/__init__.py": f"version = {version}"}).items():
            entry = zipfile.ZipInfo(path)
            entry.external_attr = 0o100755 << 16
            wheel.writestr(entry, text)
        wheel.writestr(f"{info}/METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n")
        wheel.writestr(f"{info}/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        wheel.writestr(f"{info}/RECORD", "")
    return file


def write_index(folder: Path, **versions: int) -> str:
    for name, version in versions.items():
        wheel = write_wheel(folder / name, name, version)
        (folder / name / "index.html").write_text(f'<a href="{wheel.name}">{wheel.name}</a>')
    return folder.as_uri()


def write(folder: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


@pytest.fixture
def project(tmp_path, monkeypatch):
    """The default index is local. It has NumPy, a stranger's packages, and a pointer to this Python's setuptools."""
    folder = tmp_path / "my project"
    for name, version in [("numpy", 1), ("tiny", 1), ("tiny", 2)]:
        write_wheel(folder / "wheels", name, version)
    commands = {"setuptools-99.dist-info/entry_points.txt": distribution("setuptools").read_text("entry_points.txt")}
    write_wheel(tmp_path / "tools", "setuptools", 99, {"here.pth": sysconfig.get_path("purelib"), **commands})
    for name in [name for name in os.environ if name.startswith(("PIP_", "UV_"))]:
        monkeypatch.delenv(name)
    index = write_index(tmp_path / "index", numpy=1, tiny=2, private=9, laconic=9, torch=3)
    write(tmp_path, {"pip.conf": f"[global]\nindex-url = {index}\nfind-links = {tmp_path / 'tools'}"})
    monkeypatch.setenv("PIP_CONFIG_FILE", str(tmp_path / "pip.conf"))
    monkeypatch.setenv("UV_OFFLINE", "1")
    for name in "XDG_CACHE_HOME", "XDG_CONFIG_HOME", "PATH":
        monkeypatch.setenv(name, str(tmp_path / ("bin" if name == "PATH" else name)))
    return folder


@pytest.fixture
def environments(tmp_path):
    return tmp_path / "my environments"


@pytest.fixture
def uv(project, tmp_path):
    if not UV:
        pytest.skip("there is no uv here")
    write(tmp_path, {"bin/uv": f'#!/bin/sh\nPATH=/usr/bin:/bin exec "{UV}" "$@"'})
    (tmp_path / "bin/uv").chmod(0o755)


@pytest.fixture(params=["uv", pytest.param("pip", marks=pytest.mark.slow)])
def installer(request, project):
    if request.param == "uv":
        request.getfixturevalue("uv")
    return request.param


def printed(python: Path, code: str) -> str:
    return subprocess.run([python, "-IBc", code], stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def packages(python: Path) -> str:
    names = sorted(each.stem for each in python.parents[1].glob("lib/*/*/*.dist-info"))
    return " ".join(name for name in names if not name.startswith("pip-"))


def contents(folder: Path) -> dict[Path, bytes]:
    files = (file for file in folder.rglob("*") if file.is_file() and file.parent.suffix != ".egg-info")
    return {file: file.read_bytes() for file in files}


def lock(project: Path) -> None:
    index = (project.parent / "index").as_uri()
    command = ["uv", "lock", "--quiet", "--python", sys.executable, "--default-index", index]
    subprocess.run(command, cwd=project, check=True)


def test_a_project_gets_its_packages_and_numpy_and_stays_as_it_is(project, environments, installer, capsys):
    write_wheel(project, "archive", 1)
    requirements = "-r more/all.txt\nlaconic\n-e .\n./archive-1-py3-none-any.whl"
    included = "--no-index\n-f ../wheels\n-c limits.txt\ntiny\nlaconic-training @ file:///absent/laconic.whl"
    write(project, {"requirements.txt": requirements, "more/all.txt": included, "more/limits.txt": "tiny<2"})
    write(project, {"own.py": ""})
    before = contents(project)
    python = provide(project, environments)
    assert packages(python) == "archive-1 numpy-1 tiny-1"
    assert printed(python, "import own, importlib.util as u; print(u.find_spec('pytest'))") == "None"
    assert contents(project) == before
    output = capsys.readouterr().out
    assert f"by {installer}" in output and "Laconic is left out" in output and "tiny" in output
    write(project, {"own.py": "edited = True", "requirements.txt": f"{requirements}  # a comment"})
    assert provide(project, environments) == python
    assert "installing" not in capsys.readouterr().out


def test_a_changed_included_file_gives_a_new_environment_and_keeps_the_former(project, environments, installer):
    write(project, {"requirements.txt": OFFLINE + "-r more.txt"})
    pythons = []
    for version in (1, 2):
        checksum = hashlib.sha256((project / f"wheels/tiny-{version}-py3-none-any.whl").read_bytes()).hexdigest()
        write(project, {"more.txt": f"--require-hashes\ntiny=={version} \\\n  --hash=sha256:{checksum}"})
        pythons.append(provide(project, environments))
    assert [packages(python) for python in pythons] == ["numpy-1 tiny-1", "numpy-1 tiny-2"]


@pytest.mark.parametrize(
    "files",
    [
        {"requirements.txt": OFFLINE + "labels"},
        {"requirements.txt": "wheels/labels-1-py3-none-any.whl"},
        {"pyproject.toml": SHOP + 'dependencies = ["labels"]\n[tool.uv]\nfind-links = ["wheels"]'},
        {"pyproject.toml": SHOP, "requirements.txt": OFFLINE + "labels", "uv.lock": ""},
    ],
    ids=["links", "path", "uv-links", "beside-a-lock"],
)
def test_a_rebuilt_wheel_renews_the_environment_but_another_wheel_does_not(project, environments, uv, files):
    write(project, files)
    if "uv.lock" in files:
        (project / "uv.lock").unlink()
        lock(project)
    pythons = []
    for factor in (1, 2):
        write_wheel(project / "wheels", "labels", 1, {"labels.py": f"print({factor})"})
        pythons.append(provide(project, environments))
    assert [printed(python, "import labels") for python in pythons] == ["1", "2"]
    write_wheel(project / "wheels", "unused", 1)
    assert provide(project, environments) == pythons[1]


@pytest.mark.slow
@pytest.mark.parametrize("is_archive", [False, True])
def test_a_local_package_is_built_again_from_its_new_sources(project, environments, installer, is_archive):
    write(project, {"requirements.txt": "-f wheels\nshop" if is_archive else "./library"})
    write(project / "library", {"pyproject.toml": SETUPTOOLS + SHOP, "src/shop/old.py": "", "rows/1.csv": "1"})
    shown = "import shop, os; print(shop.factor, os.path.exists(shop.__path__[0] + '/old.py'))"
    for factor, expected in (1, "1 True"), (2, "2 False"):
        write(project / "library", {"src/shop/__init__.py": f"factor = {factor}"})
        if is_archive:
            with tarfile.open(project / "wheels/shop-0.1.tar.gz", "w:gz") as archive:
                archive.add(project / "library", "shop-0.1")
        python = provide(project, environments)
        assert printed(python, shown) == expected
        write(project / "library", {"rows/1.csv": "other data"})
        assert provide(project, environments) == python
        (project / "library/src/shop/old.py").unlink(missing_ok=True)
    assert sorted(each.name for each in (project / "library").iterdir()) == ["pyproject.toml", "rows", "src"]


def test_a_wheel_that_is_rebuilt_during_the_installation_is_installed_next_time(project, environments, uv, tmp_path):
    write(project, {"requirements.txt": OFFLINE + "numpy\ntiny"})
    rebuilt = write_wheel(tmp_path / "rebuilt", "tiny", 2, {"tiny.py": "print('new')"})
    moves = f'[ "$1" = venv ] || [ ! -e "{rebuilt}" ] || /bin/mv "{rebuilt}" wheels'
    write(tmp_path, {"bin/uv": f'#!/bin/sh\nPATH=/usr/bin:/bin "{UV}" "$@"\n{moves}'})
    assert [printed(provide(project, environments), "import tiny") for _ in range(2)] == ["", "new"]


@pytest.mark.slow
@pytest.mark.parametrize("requirements", [None, ".[train]", "-e .\n-e .[train]"])
def test_the_project_is_editable_and_has_its_version_and_extras(project, environments, installer, requirements):
    described = 'dependencies = ["laconic==0.3", "laconic-training"]\noptional-dependencies = { train = ["tiny"] }\n'
    write(project, {"pyproject.toml": SETUPTOOLS + SHOP + described, "src/shop/__init__.py": ""})
    write(project, {"requirements.txt": requirements} if requirements else {})
    extras = [] if requirements else ["train"]
    before = contents(project)
    python = provide(project, environments, extras)
    assert packages(python) == "numpy-1 shop-0.1 tiny-2"
    assert printed(python, OWN) == f"0.1 {project}/src/shop/__init__.py"
    assert not [*python.parents[1].glob("lib/*/*/project.pth")]
    assert contents(project) == before
    write(project, {"src/shop/__init__.py": "x = 1", "pyproject.toml": f"{SETUPTOOLS}{SHOP}{described}[tool.ruff]"})
    assert provide(project, environments, extras) == python


def test_equal_projects_share_an_environment_unless_it_has_their_own_package(project, environments, uv):
    write(project, {"requirements.txt": "tiny", "pyproject.toml": SHOP, "src/shop/__init__.py": ""})
    other = Path(shutil.copytree(project, project.with_name("other")))
    assert provide(project, environments) == provide(other, environments)
    for each in project, other:
        write(each, {"requirements.txt": "-e ."})
        assert printed(provide(each, environments), OWN) == f"0.1 {each}/src/shop/__init__.py"


@pytest.mark.slow
def test_setup_py_serves_and_a_new_version_renews_the_environment(project, environments, uv):
    version = "open('shop/__init__.py').read().split()[2].strip(chr(34))"
    setup = (
        f"import setuptools as s; s.setup(name='shop', version={version}, packages=['shop'], install_requires=['tiny'])"
    )
    write(project, {"setup.py": setup})
    for number in "1.0", "2.0":
        write(project, {"shop/__init__.py": f'__version__ = "{number}"'})
        assert packages(provide(project, environments)) == f"numpy-1 shop-{number} tiny-2"


def test_a_project_that_cannot_be_built_runs_from_its_folder(project, environments, installer, capsys):
    described = '[build-system]\nrequires = ["absent"]\n' + SHOP + 'dependencies = ["tiny"]'
    write(project, {"pyproject.toml": described, "src/shop/__init__.py": ""})
    for _ in range(2):
        assert printed(provide(project, environments), f"import tiny; {OWN}") == f"0.1 {project}/src/shop/__init__.py"
        assert "the project itself is not built (" in capsys.readouterr().out


def test_a_list_of_dependencies_needs_no_build(project, environments, uv):
    extras = 'optional-dependencies = { more = ["my-own[more,most]"], most = ["private"], unused = ["absent"] }'
    listed = f'[project]\nname = "my_own"\ndependencies = ["tiny>1", "laconic-training[torch]"]\n{extras}'
    write(project, {"pyproject.toml": listed})
    assert packages(provide(project, environments, ["more"])) == "numpy-1 private-9 tiny-2 torch-3"
    write(project, {"requirements.txt": "private"})
    assert packages(provide(project, environments)) == "numpy-1 private-9"


def write_uv_project(project: Path) -> None:
    gpu = write_index(project.parent / "gpu", torch=2)
    write_wheel(project / "wheels", "laconic_training", 1)
    text = f"""{SETUPTOOLS}{SHOP}dependencies = ["private", "torch", "laconic-training"]
        [dependency-groups]
        train = ["tiny"]
        [tool.uv]
        default-groups = ["train"]
        index = [{{ name = "gpu", url = "{gpu}", explicit = true }}]
        [tool.uv.sources]
        torch = {{ index = "gpu" }}
        private = {{ path = "wheels/private-1-py3-none-any.whl" }}
        laconic-training = {{ path = "wheels/laconic_training-1-py3-none-any.whl" }}
        """
    write_wheel(project / "wheels", "private", 1)
    write(project, {"pyproject.toml": text, "src/shop/__init__.py": ""})


@pytest.mark.parametrize("is_locked", [pytest.param(False, marks=pytest.mark.slow), True])
def test_uv_reads_the_sources_and_the_lock(project, environments, uv, is_locked, tmp_path):
    write_uv_project(project)
    if is_locked:
        lock(project)
    write_index(tmp_path / "index", tiny=3)
    (project / "wheels/laconic_training-1-py3-none-any.whl").unlink()
    before = contents(project)
    python = provide(project, environments)
    assert packages(python) == f"numpy-1 private-1 shop-0.1 tiny-{2 if is_locked else 3} torch-2"
    assert printed(python, OWN) == f"0.1 {project}/src/shop/__init__.py"
    assert contents(project) == before
    assert provide(project, environments) == python


def test_an_outdated_lock_is_refused_and_requirements_txt_adds_to_a_lock(project, environments, uv, tmp_path):
    write(project, {"pyproject.toml": SHOP + 'dependencies = ["tiny"]'})
    lock(project)
    write_index(tmp_path / "index", tiny=3)
    write(project, {"requirements.txt": "tiny\nprivate"})
    assert packages(provide(project, environments)) == "numpy-1 private-9 tiny-2"
    for dependencies in '"tiny", "torch"', '"tiny>=2.1,<9"':
        write(project, {"pyproject.toml": SHOP + f"dependencies = [{dependencies}]"})
        with pytest.raises(Refusal, match="uv.lock does not fit pyproject.toml"):
            provide(project, tmp_path / "untouched")
        assert not (tmp_path / "untouched").exists()
    write(project, {"pyproject.toml": SHOP + 'dependencies = ["tiny!=2"]'})
    with pytest.raises(Refusal, match="uv.lock does not fit pyproject.toml"):
        provide(project, environments)


def test_pips_index_counts_beside_the_systems_uv_toml_but_below_it(project, environments, uv, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CONFIG_DIRS", str(tmp_path / "etc"))
    write(project, {"requirements.txt": "tiny"})
    write(tmp_path, {"etc/uv/uv.toml": '[pip]\nresolution = "highest"'})
    assert packages(provide(project, environments)) == "numpy-1 tiny-2"
    mirror = write_index(tmp_path / "mirror", numpy=1, tiny=5)
    for own in f'index-url = "{mirror}"', f'[[index]]\nurl = "{mirror}"\ndefault = true':
        write(tmp_path, {"etc/uv/uv.toml": own})
        assert packages(provide(project, environments)) == "numpy-1 tiny-5"


def test_the_overrides_of_a_project_count_beside_those_for_laconic(project, environments, uv):
    settings = '[tool.uv]\nfind-links = ["wheels"]\noverride-dependencies = ["tiny==1"]'
    write(project, {"pyproject.toml": f'{SHOP}dependencies = ["tiny>1", "laconic"]\n{settings}'})
    assert packages(provide(project, environments)) == "numpy-1 tiny-1"
    lock(project)
    assert packages(provide(project, environments)) == "numpy-1 tiny-1"


@pytest.mark.slow
def test_without_uv_a_project_of_uv_gets_that_tool_or_is_refused(project, environments, uv, tmp_path):
    write_uv_project(project)
    launcher = (tmp_path / "bin/uv").read_text()
    (tmp_path / "bin/uv").unlink()
    with pytest.raises(Refusal, match="pip cannot get uv; put uv on the PATH"):
        provide(project, environments)
    write_wheel(tmp_path / "tools", "uv", 1, {"uv-1.data/scripts/uv": launcher})
    assert packages(provide(project, environments)) == "numpy-1 private-1 shop-0.1 tiny-2 torch-2"


def test_both_installers_choose_among_indexes_as_pip_does(project, environments, installer, tmp_path, monkeypatch):
    gpu = write_index(tmp_path / "gpu", numpy=1, tiny=1, torch=4)
    write(project, {"requirements.txt": f"--extra-index-url {gpu}\ntiny\ntorch"})
    assert packages(provide(project, environments)) == "numpy-1 tiny-2 torch-4"
    monkeypatch.setenv("PIP_INDEX_URL", write_index(tmp_path / "mirror", tiny=5))
    assert packages(provide(project, environments)) == "numpy-1 tiny-5 torch-4"
    write(project, {"requirements.txt": f"--index-url {gpu}\ntiny"})
    assert packages(provide(project, environments)) == "numpy-1 tiny-1"


def test_a_failed_installation_names_the_package_and_leaves_no_environment(project, environments, installer):
    write(project, {"requirements.txt": OFFLINE + "absent"})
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
    assert len([*environments.glob("*/bin")]) == 1
    assert printed(Path((tmp_path / "answer").read_text()), "import tiny; print(tiny.version)") == "2"


@pytest.mark.parametrize(
    ("line", "kept"),
    [
        ("laconic", ""),
        ("Laconic_Training >= 0.3  # the trainer", ""),
        ("laconic-training @ git+https://127.0.0.1/laconic", ""),
        ("-e git+https://127.0.0.1/laconic#egg=laconic-training", ""),
        ("./laconic_training-0.3.0-py3-none-any.whl", ""),
        ('-e ".[more]"', ""),
        ("shop[more] @ file:. ; os_name == 'posix'", ""),
        ("-e git+https://127.0.0.1/tiny", "git+https://127.0.0.1/tiny"),
        ("laconic-extras", "laconic-extras"),
        ("-e ./wheels", "-e ./wheels"),
        ("tiny @ https://127.0.0.1/laconic/tiny.zip", "tiny @ https://127.0.0.1/laconic/tiny.zip"),
        ("# a comment \\\ntiny\n-r requirements.txt", "tiny"),
    ],
)
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
def test_only_laconic_and_the_project_are_taken_out(project, tmp_path, line, kept, encoding):
    (project / "requirements.txt").write_text(f"laconic\n{line}", encoding=encoding)
    assert Requirements(project / "requirements.txt").for_packages(tmp_path).read_text().strip() == kept


def test_the_installer_gets_any_other_file_as_it_is(project, tmp_path):
    write(project, {"requirements.txt": OFFLINE + "tiny"})
    assert Requirements(project / "requirements.txt").for_packages(tmp_path) == project / "requirements.txt"


@pytest.mark.parametrize(
    ("name", "text", "sentence"),
    [
        ("train.py", "", "has no requirements.txt, pyproject.toml or setup.py"),
        ("uv.lock", "", "needs its pyproject.toml"),
        ("requirements.txt", "-r absent.txt", "includes .*absent.txt, which is no file"),
        ("pyproject.toml", "[project", "pyproject.toml cannot be read"),
        ("pyproject.toml", "[tool.ruff]", "lists no dependencies under"),
        ("pyproject.toml", '[build-system]\n[[tool.poetry.source]]\nname = "own"', "only Poetry reads"),
        ("pyproject.toml", '[project]\ndependencies = "tiny"', "no list of strings"),
    ],
)
def test_bad_requirements_are_refused_before_any_work(project, environments, name, text, sentence):
    (project / name).write_text(text)
    with pytest.raises(Refusal, match=sentence):
        provide(project, environments)
    assert not environments.exists()
