"""Tests that `--share` sends a folder of any size, through outages, and only once."""

import filecmp
import random
import shutil

import pytest
from rig.loopback import free_ports
from rig.project import MODULE, Project
from rig.relay import Outage, Relay
from rig.user import User, await_line, await_token, wait

MB = 1_000_000
SIZES = {"data/large.bin": 1500 * MB, **{f"data/shards/{k}.bin": MB // 2 for k in range(1000)}}
TOTAL = sum(SIZES.values())


@pytest.fixture
def user(tmp_path):
    with User(tmp_path) as user:
        yield user
    for machine in "north", "south":
        shutil.rmtree(user.folder(machine))


def write_noise(folder):
    noise = random.Random(1)
    for name, size in SIZES.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        with (folder / name).open("wb") as file:
            for _ in range(size // (MB // 2)):
                file.write(noise.randbytes(MB // 2))


@pytest.mark.slow
def test_two_gigabytes_pass_two_outages_with_a_small_heap_and_never_travel_again(user, monkeypatch, timeouts):
    monkeypatch.setenv("JDK_JAVA_OPTIONS", "-Xmx512m")
    monkeypatch.setenv("LACONIC_MEMBERS_TIMEOUT", "30s")  # The silent outage alone takes as long.
    timeouts("reply = 30s")
    project = Project(user, "north")
    write_noise(project.folder)
    outer, inner = free_ports(2)
    options = "--invite", f"127.0.0.1:{outer}", "--listen", str(inner), "--members", "2", "--share-code"

    def train():
        north = user.type("north", "join", *options, "--share", "data", *MODULE)
        south = user.type("south", "join", "--token", await_token(north), "--name", "south", "--accept-code")
        wait("the files", lambda: "this machine has the code" in south.printed(), north, south, seconds=900)
        assert project.finish(north, south) == [0, 0]
        return north, south

    with Relay(outer, inner, [Outage(600 * MB, is_silent=False), Outage(1700 * MB, is_silent=True)]) as relay:
        north, south = train()
        assert not relay.outages
        assert TOTAL < relay.bytes < TOTAL + 50 * MB
        assert south.printed().count("retrying, and keeping what has arrived") == 2
        await_line(south, r"receiving the shared files: .* of 2 GB, .*/s, .* left")
        await_line(north, "south is receiving the shared files")
        assert all(filecmp.cmp(project.folder / name, user.folder("south") / name, shallow=False) for name in SIZES)

        before = relay.bytes
        train()
        assert relay.bytes - before < MB
