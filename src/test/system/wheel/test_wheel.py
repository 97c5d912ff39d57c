"""Builds the platform wheel from the JDK in LACONIC_WHEEL_JDK, and uses it where the PATH has no Java or Maven."""

import os
import re
import shutil
import stat
import subprocess
import sys
import venv
import zipfile
from pathlib import Path

import java_runtime
import numpy
import pytest

ROOT = Path(__file__).resolve().parents[4]
LAUNCHERS_TOOLS = ["bash", "cksum", "dirname", "env", "grep", "locale"]
SCRIPT = """
import laconic, torch

model = torch.nn.Linear(2, 1)
optimizer = torch.optim.SGD(model.parameters(), lr=0.1)
with laconic.sync(model, optimizer) as run:
    for x in run.shard(torch.utils.data.DataLoader(torch.ones(8, 2))):
        optimizer.zero_grad()
        model(x).square().sum().backward()
        optimizer.step()
torch.save(model.state_dict(), "final.pt")
"""


def run(*command, check=True, **options) -> str:
    done = subprocess.run(
        command, check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600, **options
    )
    assert (done.returncode == 0) == check, done.stdout
    return done.stdout


def build(folder: Path, jdk: Path, check=True) -> str:
    command = [sys.executable, "-m", "pip", "wheel", "--no-deps", "--no-build-isolation", "--wheel-dir", folder, ROOT]
    return run(*command, check=check, env={**os.environ, "LACONIC_WHEEL_JDK": str(jdk)})


@pytest.fixture(scope="module")
def jdk():
    if not os.environ.get("LACONIC_WHEEL_JDK"):
        pytest.fail("LACONIC_WHEEL_JDK must name a JDK")
    return Path(os.environ["LACONIC_WHEEL_JDK"])


@pytest.fixture(scope="module")
def wheel(tmp_path_factory, jdk):
    folder = tmp_path_factory.mktemp("wheel")
    build(folder, jdk)
    return next(folder.glob("*.whl"))


def install(wheel: Path, folder: Path, installer: str) -> dict[str, str]:
    """Returns the variables of a machine that has only this wheel, and this Python's packages."""
    venv.create(folder, symlinks=True)
    python = folder / "bin" / "python"
    if installer == "pip":
        run(sys.executable, "-m", "pip", "--python", python, "install", "--no-deps", "--no-compile", wheel)
    else:
        run(sys.executable, "-m", "uv", "pip", "install", "--python", python, "--no-deps", "--no-cache", wheel)
    (next(folder.glob("lib/*/site-packages")) / "others.pth").write_text(str(Path(numpy.__file__).parents[1]))
    for tool in LAUNCHERS_TOOLS:
        (folder / "bin" / tool).symlink_to(shutil.which(tool))
    return {"PATH": str(folder / "bin"), "HOME": str(folder), "LACONIC_METRICS_HOST": "127.0.0.1"}


def test_the_wheel_has_a_platform_and_the_runtimes_licence(wheel):
    assert re.search(r"-py3-none-manylinux_2_\d+_\w+\.whl$", wheel.name)
    with zipfile.ZipFile(wheel) as content:
        assert not any(stat.S_ISLNK(entry.external_attr >> 16) for entry in content.infolist())
        assert b"General Public License" in content.read("laconic/java-runtime/legal/jdk.incubator.vector/LICENSE")
        assert b"SOURCE_REPO=" in content.read("laconic/java-runtime/legal/SOURCE")
        assert "laconic/java-runtime/lib/security/cacerts" not in content.namelist()
        (metadata,) = (content.read(name) for name in content.namelist() if name.endswith(".dist-info/METADATA"))
        assert re.search(rb"License-Expression: Apache-2.0 .* MIT .* GPL-2.0-only WITH Classpath-exception", metadata)


def test_a_script_trains_without_java_after_pip(wheel, tmp_path):
    variables = install(wheel, tmp_path / "venv", "pip")
    (tmp_path / "train.py").write_text(SCRIPT)
    run("laconic", "run", "train.py", "--set", "workers=1", env=variables, cwd=tmp_path)
    assert (tmp_path / "final.pt").is_file()
    java = next(tmp_path.glob("venv/lib/*/site-packages/laconic/java-runtime/bin/java"))
    for heap in ("-Xmx1g", "-Xmx40g"):
        assert "sharing" in run(java, "-Xshare:on", heap, "-version")


def test_the_runtime_comes_before_the_path_and_a_broken_java_home_after_uv(wheel, tmp_path):
    variables = install(wheel, tmp_path, "uv")
    (tmp_path / "bin" / "java").symlink_to(shutil.which("false"))
    report = run("laconic", "doctor", env=variables, cwd=tmp_path)
    assert report.endswith("ready\n") and "no Vector API" not in report
    run("laconic", "--version", env={**variables, "JAVA_HOME": str(tmp_path)})


def test_the_runtime_draws_a_figure(wheel, tmp_path):
    variables = install(wheel, tmp_path, "uv")
    sweep = ["sweep", "quickstart", "--over", "seed=1..2", "--out", "sweep"]
    run("laconic", *sweep, env={**variables, "DISPLAY": "none"}, cwd=tmp_path)
    assert (tmp_path / "sweep" / "figure.pdf").read_bytes().startswith(b"%PDF")


def test_a_jdk_without_its_licence_is_refused(jdk, tmp_path):
    for name in ("bin", "release"):
        (tmp_path / name).symlink_to(jdk / name)
    assert f"LACONIC_WHEEL_JDK is {tmp_path}, which lacks its licence" in build(tmp_path, tmp_path, check=False)


def test_a_binary_that_needs_a_library_of_the_system_is_refused(jdk, tmp_path):
    shutil.copy(jdk / "bin" / "java", tmp_path)
    with pytest.raises(java_runtime.UnfitJdk, match=r"needs .*libjli\.so.* of this machine"):
        java_runtime.glibc_needed(tmp_path)
