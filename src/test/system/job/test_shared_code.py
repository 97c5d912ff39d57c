"""Tests that a project travels to machines that consent, and that a correction is made only once."""

import pty
import re
import select
import shutil
import signal
import sysconfig
import zipfile

import pytest
from rig.loopback import free_ports
from rig.paths import SCRIPTS
from rig.project import FILES, MODULE, Project
from rig.user import PATIENCE, User, await_line, await_token, is_alive, wait

WAITS = "until the command with --share-code is typed again"
OF_RECEPTION = {".laconic-code"}


@pytest.fixture
def user(tmp_path):
    with User(tmp_path) as user:
        yield user


@pytest.fixture
def share(user):
    """Types the first machine's command."""
    address = f"127.0.0.1:{free_ports(1)[0]}"
    options = "--invite", address, "--members", "2", "--name", "north", "--share-code"
    return lambda *script: user.type("north", "join", *options, *script or MODULE)


def receive(user, token, *options):
    return user.type("south", "join", "--token", token, "--name", "south", *options)


def answer_on_terminal(user, token, answer):
    """Returns what the terminal has shown up to the question, and the exit code."""
    keyboard, terminal = pty.openpty()
    with open(keyboard, "r+b", buffering=0) as screen, open(terminal, "rb"):
        command = user.type("south", "join", "--token", token, terminal=terminal)
        shown = b""
        while b"[y/N]" not in shown:
            assert select.select([screen], [], [], PATIENCE)[0], shown
            shown += screen.read(4096)
        screen.write(f"{answer}\n".encode())
        return shown.decode(), command.end()


def test_a_project_travels_only_with_consent_and_each_correction_is_made_once(user, share):
    project = Project(user, "north")
    project.write(".env", "PASSWORD=stays-here\n")
    project.set_version("faulty")
    north = share()
    token = await_token(north)

    assert "the shared code is not accepted" in user.run("south", "join", "--token", token, code=2)
    assert "admits only" in user.run("south", "join", "--token", token, f"--accept-code={40 * '0'}", code=2)
    shown, code = answer_on_terminal(user, token, "n")
    assert code == 2
    assert all(name in shown for name in FILES)
    assert not list(user.folder("south").iterdir())
    assert "south" not in project.started()

    south = receive(user, token, "--accept-code")
    assert north.end() != 0
    assert "a mistake in the first step" in north.printed() + south.printed()
    await_line(south, WAITS)
    assert user.files("south") == FILES | OF_RECEPTION

    project.set_version("mended")
    north = share()
    assert await_token(north) == token
    project.await_steps(10, north=north, south=south)
    assert "checkpoint" in user.run("north", "stop")
    north.end()
    await_line(south, WAITS, times=2)
    before = {machine: project.steps(machine) for machine in ("north", "south")}

    project.set_label("tuned")
    north = share()
    project.await_steps(north=north, south=south)
    assert project.finish(north, south) == [0, 0]

    assert "changed: settings.yaml" in south.printed()
    for machine, earlier in before.items():
        later = project.steps(machine)[len(earlier) :]
        assert {(step.version, step.label) for step in earlier} == {("mended", "plain")}
        assert {(step.version, step.label) for step in later} == {("mended", "tuned")}
        assert later[0].number >= 10


@pytest.mark.slow
def test_a_forgotten_share_needs_only_the_first_machines_command_again(user, share):
    project = Project(user, "north")
    project.write("rows.txt", "1\n")
    project.write("tuner/__init__.py", "open('rows.txt').close()\n")
    north = share()
    south = receive(user, await_token(north), "--accept-code")
    await_line(north, "--share rows.txt")
    await_line(south, WAITS)

    north.process.send_signal(signal.SIGTERM)
    north.end()
    north = share("--share", "rows.txt", *MODULE)

    project.await_steps(north=north, south=south)
    assert project.finish(north, south) == [0, 0]
    assert f"and runs {' '.join(MODULE)}" in south.printed()


@pytest.mark.slow
def test_a_live_machine_with_its_own_copy_does_not_train_on_under_a_corrected_first_machine(user):
    project = Project(user, "north")
    Project(user, "south")
    options = "--invite", f"127.0.0.1:{free_ports(1)[0]}", "--members", "2", *MODULE
    north = user.type("north", "join", *options)
    south = receive(user, await_token(north), *MODULE)
    project.await_steps(10, north=north, south=south)

    north.kill()
    project.set_version("second")
    user.type("north", "join", *options)

    assert south.end() == 2
    assert re.search("version.py differs .* give this machine the corrected files", south.printed())


@pytest.mark.slow
def test_the_files_that_a_script_writes_change_neither_the_hash_nor_the_run(user, share):
    project = Project(user, "north")
    project.write("used.yaml", "from: an earlier run without Laconic\n")
    writer = "for name in 'args.yaml', 'used.yaml':\n    pathlib.Path(name).write_text(f'process: {os.getpid()}')\n"
    project.write("tuner/__init__.py", f"import os, pathlib\n{writer}")
    north = share()
    token, first_hash = await_token(north), await_line(north, r"hash of this code is (\w+)")
    south = receive(user, token, f"--accept-code={first_hash}")
    project.await_steps(10, north=north, south=south)

    user.run("north", "stop")
    north.end()
    await_line(south, WAITS)
    north = share()

    assert await_line(north, r"hash of this code is (\w+)") == first_hash
    project.await_steps(north=north, south=south)
    assert project.finish(north, south) == [0, 0]


@pytest.mark.slow
def test_no_other_command_changes_the_files_under_a_machine_that_trains(user, share):
    project = Project(user, "north")
    north = share()
    token = await_token(north)
    south = receive(user, token, "--accept-code")
    project.await_steps(north=north, south=south)
    Project(user, "east").set_version("other")
    options = "--invite", f"127.0.0.1:{free_ports(1)[0]}", "--members", "1", "--no-training", "--share-code"
    east = user.type("east", "join", *options, *MODULE)

    assert "the files are in this folder" in user.run("south", "fetch", "--token", token)
    assert "a folder of its own" in user.run("south", "fetch", "--token", await_token(east), code=2)
    assert "first" in (user.folder("south") / "tuner/version.py").read_text()
    assert project.finish(north, south) == [0, 0]


def write_wheel(folder, package, files):
    info = f"{package}-1.dist-info"
    contents = {
        **files,
        f"{info}/METADATA": f"Metadata-Version: 2.1\nName: {package}\nVersion: 1\n",
        f"{info}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
    }
    contents[f"{info}/RECORD"] = "".join(f"{name},,\n" for name in [*contents, f"{info}/RECORD"])
    folder.mkdir(exist_ok=True)
    with zipfile.ZipFile(folder / f"{package}-1-py3-none-any.whl", "w") as wheel:
        for name, text in contents.items():
            wheel.writestr(name, text)


@pytest.mark.slow
def test_a_missing_package_is_named_at_once_and_install_provides_it(user, share):
    project = Project(user, "north")
    write_wheel(project.folder / "wheels", "tiny", {"tiny.py": "VERSION = 'installed'\n"})
    # This stand-in lends the packages of this Python, and so spares a download.
    write_wheel(project.folder / "wheels", "numpy", {"lent.pth": sysconfig.get_path("purelib") + "\n"})
    project.write("requirements.txt", "--no-index\n--find-links wheels\ntiny\n")
    project.write("tuner/version.py", "from tiny import VERSION\n")

    north = share()
    assert north.end() == 2
    assert re.search("needs tiny, .* lacks.*--install", north.printed())
    assert "LACONIC_TOKEN=" not in north.printed()

    north = share("--install", *MODULE)
    token = await_token(north)
    south = receive(user, token, "--accept-code")
    assert south.end() == 2
    assert re.search("needs tiny, .* lacks.*--install", south.printed())
    assert WAITS not in south.printed()

    south = receive(user, token, "--accept-code", "--install")
    project.await_steps(north=north, south=south)
    assert project.finish(north, south) == [0, 0]
    assert {step.version for step in project.steps("south")} == {"installed"}


@pytest.mark.slow
def test_a_site_reviews_the_code_and_then_trains_on_its_own_file(user, share):
    rows = {"north": "1\n2\n3\n4\n", "south": "5\n6\n7\n8\n"}

    def write_rows(machine):
        (user.folder(machine) / "data").mkdir()
        (user.folder(machine) / "data/rows.csv").write_text(rows[machine])

    shutil.copyfile(SCRIPTS / "site_file_loop.py", user.folder("north") / "train.py")
    write_rows("north")
    north = share("train.py")
    token = await_token(north)

    (consent,) = re.findall("--accept-code=[0-9a-f]+", user.run("south", "fetch", "--token", token))
    assert user.files("south") == {"train.py"} | OF_RECEPTION
    assert not (user.root / "rows-south").exists()

    write_rows("south")
    south = receive(user, token, consent)
    assert [north.end(), south.end()] == [0, 0]
    assert {machine: (user.root / f"rows-{machine}").read_text() for machine in rows} == rows


@pytest.mark.slow
@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGTERM], ids=["SIGKILL", "SIGTERM"])
def test_a_signal_to_the_receiving_command_leaves_no_process(user, share, number):
    project = Project(user, "north")
    north = share()
    south = receive(user, await_token(north), "--accept-code")
    project.await_steps(north=north, south=south)
    processes = {*south.family(), project.steps("south")[-1].process}
    assert len(processes) >= 2

    south.process.send_signal(number)

    assert south.end() != 0
    wait("the end of all its processes", lambda: not any(map(is_alive, processes)), seconds=30)
    assert WAITS not in south.printed()
