"""Tests of a script that starts as a module, and of the search for missing packages."""

import os
import subprocess
import sys

import pytest
from forks import PACKAGE, TIMEOUT

from laconic import doctor
from laconic._script import imports, source

SHOWS = """
import multiprocessing, os, sys
from . import network
from shop import data

if __name__ == "__main__":
    child = multiprocessing.get_context("spawn").Process(target=network.build)
    child.start()
    child.join()
    print(__package__, __spec__.name, __file__, sys.argv, sys.path[0], child.exitcode, "LACONIC_MODULE" in os.environ)
"""


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


@pytest.mark.parametrize(
    "module, file, processes", [("shop.train", "shop/train.py", 2), ("shop", "src/shop/__main__.py", 1)]
)
def test_a_module_starts_as_in_python(module, file, processes, tmp_path):
    script = tmp_path / file
    write(script.parent, {"__init__.py": "", "data.py": "", "network.py": "def build(): pass", script.name: SHOWS})

    def output(*words, **variables):
        variables = {**os.environ, "PYTHONPATH": os.pathsep.join([PACKAGE, "src"]), **variables}
        command = [sys.executable, *words, "--rate", "1"]
        return subprocess.check_output(command, env=variables, cwd=tmp_path, text=True, timeout=TIMEOUT)

    worker = dict.fromkeys(["LACONIC_SEED", "LACONIC_RANK", "LACONIC_LOCAL_RANK", "LACONIC_WORKERS"], "1")
    worker.update(LACONIC_MODULE=module, LACONIC_PROCESSES=str(processes))
    launched = output("-c", "from laconic.launch import main; main()", str(script), **worker)
    assert launched == output("-m", module) * processes


DEFAULT = "forkserver" if sys.version_info >= (3, 14) else "fork"


@pytest.mark.parametrize(
    "lines, method",
    [
        ("# if __name__ == '__main__':", "fork"),
        ("if __name__ == '__main__': pass", DEFAULT),
        ("set_start_method('spawn')", "spawn"),
    ],
)
@pytest.mark.parametrize("launcher", ["launch import main", "_script.modules import run as main"])
def test_only_a_script_without_a_guard_forks_by_default(lines, method, launcher, tmp_path):
    write(tmp_path, {"train.py": f"from multiprocessing import *\n{lines}\nprint(get_start_method())"})
    worker = dict.fromkeys(["LACONIC_SEED", "LACONIC_RANK", "LACONIC_LOCAL_RANK", "LACONIC_WORKERS"], "1")
    command = [sys.executable, "-c", f"from laconic.{launcher}; main()", tmp_path / "train.py"]
    variables = {**os.environ, "PYTHONPATH": PACKAGE, **worker}
    assert subprocess.check_output(command, env=variables, text=True, timeout=TIMEOUT) == f"{method}\n"


def test_the_files_of_a_module_begin_at_its_outermost_package(tmp_path, monkeypatch):
    names = ["shop/train.py", "shop/__init__.py", "common.py", "shop/data.py"]
    write(tmp_path, {**dict.fromkeys([*names, "shop/json.py"], ""), names[0]: "import common, json, shop.data"})
    monkeypatch.setattr(source, "root", str(tmp_path))
    assert source.files_of(str(tmp_path / names[0])) == [str(tmp_path / name) for name in names]


def test_the_doctor_points_to_the_option_for_a_relative_import(tmp_path):
    write(tmp_path, {"train.py": "import laconic\nfrom . import network"})
    check = list(doctor.check_script(str(tmp_path / "train.py"), ["laconic.sync"]))[-1]
    assert check.verdict == "failed" and "line 2: a relative import needs -m" in check.text


@pytest.mark.parametrize(
    "script, helper, missing",
    [
        ("import os.path, absent.part, __main__\nfrom lost import x\nprint(1)", "", ["absent", "lost"]),
        ("import helper, lost", "import absent\nif __name__ == '__main__': print(1)", ["absent", "lost"]),
        ("try: import helper\nexcept ImportError: pass\ndef later(): import lost", "import absent", []),
        ("import helper, absent", "import sys\nsys.path += ['more']", []),
        ("from sys import path\npath += ['more']\nimport absent", "", []),
        ("import helper\nimport absent", "import os\nos.system('install')", []),
        ("import subprocess\ndone = subprocess.run('install')\nimport absent", "", []),
        ("import absent\nno Python", "", []),
        ("import warnings\nwarnings.simplefilter('ignore')\nprint(1)\nimport absent", "", ["absent"]),
        ("import helper\nhelper.prepare()\nimport absent", "", []),
        ("lazy import absent, helper\nlazy from lost import x", "import absent", []),
        ("import lost\n__lazy_modules__ = ['absent']\nimport absent", "", ["lost"]),
    ],
)
def test_only_a_package_that_is_sure_to_fail_is_missing(script, helper, missing, tmp_path, monkeypatch):
    write(tmp_path, {"train.py": script, "helper.py": helper})
    monkeypatch.syspath_prepend(tmp_path)
    assert list(imports.missing(str(tmp_path / "train.py"))) == missing
