"""Tests that a script runs its pinned code, whatever is on the disk by then. `PinnedCodeTest` tests the JVM's half."""

import os
import py_compile
import shutil
import subprocess
import sys
import time

import pytest
from forks import PACKAGE, TIMEOUT

LOOP = "from laconic.launch import main; main()"
SERVED = "from laconic._script.modules import run; run()"
MISSING = "from laconic._script.imports import print_missing; print_missing()"


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


class Project:
    """Pins all its files when it is made, as the JVM would."""

    def __init__(self, tmp_path, files):
        self.folder, pin = tmp_path / "project", tmp_path / "pin"
        write(self.folder, files)
        shutil.copytree(self.folder, pin / "copies" / self.folder.relative_to("/"))
        self.installed = tmp_path / "installed"
        self.variables = {
            **os.environ,
            **dict.fromkeys(["LACONIC_SEED", "LACONIC_RANK", "LACONIC_LOCAL_RANK", "LACONIC_WORKERS"], "1"),
            "LACONIC_PIN": str(pin),
            "LACONIC_PIN_PROJECT": str(self.folder),
            "LACONIC_PIN_TIME": str(time.time() - 1),
            "PYTHONPATH": os.pathsep.join([PACKAGE, str(self.installed)]),
        }

    def start(self, script="train.py", launcher=LOOP, **variables):
        """The words that the script prints."""
        command = [sys.executable, "-c", launcher, self.folder / script]
        cwd = self.folder.parent if launcher == MISSING else self.folder
        ended = subprocess.run(
            command,
            env=self.variables | variables,
            cwd=cwd,
            text=True,
            timeout=TIMEOUT,
            capture_output=True,
            check=False,
        )
        self.errors = ended.stderr
        print(self.errors)
        return ended.stdout.split()


READS = """
import inspect, io, linecache, multiprocessing, pathlib, runpy, subprocess, sys
from importlib import util
NAME = "old"

def show():
    import edited, gone.inner, hidden, colorsys
    spec = util.spec_from_file_location("by_path", "edited.py")
    spec.loader.exec_module(by_path := util.module_from_spec(spec))
    here = pathlib.Path(__file__).parent
    found = {NAME, edited.NAME, gone.inner.NAME, hidden.NAME, by_path.NAME, runpy.run_path("edited.py")["NAME"]}
    found |= {open("conf/a.yaml").read(), (here / "conf/../conf/a.yaml").read_text(), io.open(b"gone.json").read()}
    found |= {inspect.getsource(gone.inner).split('"')[1], linecache.getline(__file__, 4).split('"')[1]}
    print(*found, hasattr(colorsys, "rgb_to_hsv"), (here / "rows.csv").read_text(), flush=True)

if __name__ == "__main__":
    show()
    for method in "fork", "spawn", "forkserver":
        child = multiprocessing.get_context(method).Process(target=show)
        child.start()
        child.join()
"""


@pytest.mark.parametrize("launcher, processes", [(LOOP, 2), (SERVED, 1)])
def test_all_processes_read_the_pinned_code_and_the_disks_data(launcher, processes, tmp_path):
    modules = dict.fromkeys(["edited.py", "gone/inner.py", "hidden.py"], 'NAME = "old"')
    project = Project(tmp_path, {"train.py": READS, "conf/a.yaml": "old", "gone.json": "old", **modules})
    new = dict.fromkeys(["edited.py", "hidden/__init__.py", "colorsys.py"], 'NAME = "new"')
    write(project.folder, {"train.py": READS.replace("old", "new"), "conf/a.yaml": "new", "rows.csv": "rows", **new})
    py_compile.compile(project.folder / "edited.py", invalidation_mode=py_compile.PycInvalidationMode.UNCHECKED_HASH)
    shutil.rmtree(project.folder / "gone")
    (project.folder / "gone.json").unlink()
    assert project.start(launcher=launcher, LACONIC_PROCESSES=str(processes)) == ["old", "True", "rows"] * 4 * processes


@pytest.mark.parametrize("launcher", [LOOP, SERVED])
def test_the_traceback_of_a_deleted_script_has_its_line(launcher, tmp_path):
    project = Project(tmp_path, {"train.py": "1 / 0  # the old line"})
    (project.folder / "train.py").unlink()
    project.start(launcher=launcher)
    assert f'File "{project.folder}/train.py", line 1' in project.errors and "modules.py" not in project.errors
    assert "the old line" in project.errors


def test_pinned_code_leaves_no_bytecode_for_a_later_python(tmp_path):
    project = Project(tmp_path, {"train.py": "import helper", "helper.py": ""})
    project.start(PYTHONDONTWRITEBYTECODE="")
    assert not project.errors and not [*project.folder.rglob("*.pyc")]


WRITES = """
import os, subprocess, sys
print(*(open(name).read() for name in ["a.json", "b.json", "c.json", "d.json"]), flush=True)
open("a.json", "w").write("own")
open("aside", "w").write("own")
os.replace("aside", "b.json")
subprocess.run([sys.executable, "-c", "open('c.json', 'w').write('own')"])
open("generated.py", "w").write("NAME = 'own'")
import importlib; importlib.invalidate_caches()
import generated
print(*(open(name).read() for name in ["a.json", "b.json", "c.json"]), generated.NAME)
if os.path.exists("d.json"):
    os.remove("d.json")
    try:
        open("d.json")
    except FileNotFoundError:
        print("deleted")
"""


def test_a_script_reads_what_it_has_written_until_its_next_start(tmp_path):
    project = Project(tmp_path, {"train.py": WRITES, **dict.fromkeys(["a.json", "b.json", "c.json", "d.json"], "old")})
    assert project.start() == ["old"] * 4 + ["own"] * 4 + ["deleted"]
    assert project.start() == ["old"] * 4 + ["own"] * 4


POLLS = """
import pickle
from laconic._script import opened_files, settings_file

class Reader:
    opens = open

with Reader().opens("config.yaml") as file:
    print(file.name, file.read(), pickle.loads(pickle.dumps(open)) is open)
import helper
opened_files.current.close()
print(open("config.yaml").read(), open("control.json").read())
print(opened_files.current.settings() == {"config.yaml": settings_file.SettingsFile.of("config.yaml", b"old")})
"""


def test_a_file_that_is_first_read_in_the_training_is_data(tmp_path):
    project = Project(tmp_path, {"train.py": POLLS, "helper.py": "", "config.yaml": "old", "control.json": "old"})
    write(project.folder, {"config.yaml": "new", "control.json": "new"})
    assert project.start() == ["config.yaml", "old", "True", "old", "new", "True"]


def distribution(name, *files):
    return {
        f"{name}-1.dist-info/METADATA": f"Name: {name}\nVersion: 1\n",
        f"{name}-1.dist-info/RECORD": "".join(f"{each},,\n" for each in files),
    }


def test_the_projects_packages_win_over_installed_copies_but_hide_no_library(tmp_path):
    own = ["src/shop/__init__.py", "flat/__init__.py", "src/single.py", "src/space/part.py", "src/alone/__init__.py"]
    libraries = ["datasets/__init__.py", "wandb/__init__.py", "tests/__init__.py", "models/__init__.py"]
    script = """
import sys
sys.path.insert(0, "vendor")
import shop, flat, single, space.part, alone, datasets, wandb, tests, models, space.other
print(*(each.NAME for each in [shop, flat, single, space.part, alone, datasets, wandb, tests, space.other, models]))
"""
    project = Project(
        tmp_path,
        {
            "scripts/train.py": script,
            "pyproject.toml": '[project]\nname = "My.Shop"\ndependencies = ["datasets"]',
            "vendor/models/__init__.py": "NAME = 'chosen'",
            **dict.fromkeys([*own, "src/datasets/__init__.py", "wandb/a.py", *libraries[2:]], "NAME = 'own'"),
        },
    )
    copies = [name.removeprefix("src/") for name in own[:4]]
    write(project.installed, dict.fromkeys([*copies, *libraries, "space/other.py"], "NAME = 'installed'"))
    write(project.installed, distribution("my_shop", copies[0]) | distribution("datasets", libraries[0]))
    assert project.start("scripts/train.py") == ["own"] * 5 + ["installed"] * 4 + ["chosen"]


EDITABLE = """
import sys
from importlib.machinery import PathFinder

class Finder:
    def find_spec(name, path, target=None):
        return PathFinder.find_spec(name, [%r]) if name == "shop" else None

sys.meta_path.insert(0, Finder)
"""

BUILT = """
import shop, shop._version
from importlib import util
print(shop.NAME, shop._version.NAME, util.find_spec("shop.dropped"), flush=True)
print(type(util.find_spec("shop._fast").loader).__name__)
"""


def test_only_built_modules_come_from_an_editable_install_of_another_checkout(tmp_path):
    project = Project(tmp_path, {"train.py": BUILT, "src/shop/__init__.py": "NAME = 'own'"})
    other = tmp_path / "checkout"
    write(other / "shop", dict.fromkeys(["__init__.py", "_version.py", "dropped.py"], "NAME = 'installed'"))
    write(project.installed, {"sitecustomize.py": EDITABLE % str(other)})
    (other / "shop/_fast.so").touch()
    assert project.start() == ["own", "installed", "None", "ExtensionFileLoader"]


def test_a_module_of_src_starts_in_place_of_its_installed_copy(tmp_path):
    project = Project(
        tmp_path, {"src/shop/__init__.py": "NAME = 'own'", "src/shop/a.py": "from . import NAME\nprint(NAME)"}
    )
    write(project.installed, {"shop/__init__.py": "NAME = 'installed'", "shop/a.py": ""})
    assert project.start("src/shop/a.py", LACONIC_MODULE="shop.a") == ["own"]


def test_a_package_in_src_is_not_missing(tmp_path):
    project = Project(
        tmp_path, {"train.py": "import shop, checkout", "src/shop/__init__.py": "", "src/checkout/setup.py": ""}
    )
    assert project.start(launcher=MISSING) == ["laconic-answer", '["checkout",', f'"{project.folder}/train.py"]']


def test_a_program_that_the_script_starts_keeps_its_own_start_up(tmp_path):
    child = "import sys, sitecustomize; print(sitecustomize.NAME, 'laconic' in sys.modules, 'numpy' in sys.modules)"
    project = Project(
        tmp_path, {"train.py": f"import subprocess, sys\nsubprocess.run([sys.executable, '-c', {child!r}])"}
    )
    write(project.installed, {"sitecustomize.py": "NAME = 'installed'"})
    assert project.start() == ["installed", "False", "False"]


LOOKS = """
import os, pathlib, shutil
print(os.path.isfile("conf/a.yaml"), pathlib.Path("conf/a.yaml").exists(), os.path.exists("conf/other.yaml"))
if os.path.exists("conf/b.yaml"):
    os.remove("conf/b.yaml")
shutil.rmtree("cache", ignore_errors=True)
print(os.path.exists("conf/b.yaml") or os.path.exists("cache/a.json"))
"""


def test_a_deleted_settings_file_is_still_there_unless_the_script_has_deleted_it(tmp_path):
    project = Project(tmp_path, {"train.py": LOOKS, "conf/a.yaml": "", "conf/b.yaml": "", "cache/a.json": ""})
    (project.folder / "conf/a.yaml").unlink()
    assert project.start() == project.start() == ["True", "True", "False", "False"]


def test_a_served_script_says_which_file_has_not_travelled(tmp_path):
    project = Project(tmp_path, {"train.py": "open('rows.csv')"})
    project.start(launcher=SERVED, LACONIC_RECEIVED_CODE=str(project.folder))
    assert "rows.csv has not travelled" in project.errors


def test_a_start_without_its_copies_is_refused(tmp_path):
    project = Project(tmp_path, {"train.py": "print('ran')"})
    shutil.rmtree(tmp_path / "pin")
    assert project.start() == [] and "was deleted; type the command again" in project.errors
