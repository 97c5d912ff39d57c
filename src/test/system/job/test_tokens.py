"""Tests that a token for one name gives no rights of the owner, and that its removal lasts."""

import signal

import pytest
from rig.loopback import free_ports
from rig.project import FILES, MODULE, Project
from rig.user import User, await_line, await_token, wait

REMOVED = "the run's owner has removed this token's machine"
CUT_OFF_SECONDS = 5


@pytest.fixture
def user(tmp_path):
    with User(tmp_path) as user:
        yield user


def assert_removed(command):
    assert command.end() == 2
    assert REMOVED in command.printed().splitlines()[-1]


@pytest.mark.slow
def test_a_removed_machine_is_cut_off_and_the_restarted_run_goes_on_without_it(user):
    project = Project(user, "north")
    first_port, peers_port = free_ports(2)
    options = "--invite", f"127.0.0.1:{first_port}", "--members", "3", "--name", "north", "--share-code"
    north = user.type("north", "join", *options, *MODULE)
    common = await_token(north)
    east = user.type("east", "join", "--token", common, "--accept-code", "--name", "east", "--listen", str(peers_port))
    await_line(north, "waiting for 3 members, 2 are here")
    assert "waits for 1 more of its 3 machines" in user.run("elsewhere", "status", "--token", common)

    own = "--token", user.token_for("south", "north")
    south = user.type("south", "join", *own, "--accept-code")
    assert "only the run's owner may stop" in user.run("south", "stop", *own, code=2)
    assert "only the run's owner may remove" in user.run("south", "remove", "east", *own, code=2)
    assert "contradicts the token" in user.run("west", "join", *own, "--accept-code", "--name", "west", code=2)
    project.await_steps(north=north, east=east, south=south)
    ports = {first_port, peers_port}
    wait("links to the first machine and the peer", lambda: ports <= south.dialled_ports(), south, seconds=20)

    south.signal_family(signal.SIGSTOP)  # So only the other machines can close the connections.
    # After 4 s of silence south no longer counts as connected, so a slow remove does not say "cut off".
    said = user.run("north", "remove", "south")
    assert "the token of south is revoked" in said and "spelling" not in said
    wait("the end of its connections", lambda: not ports & south.dialled_ports(), seconds=CUT_OFF_SECONDS)
    south.signal_family(signal.SIGCONT)
    await_line(south, REMOVED)
    assert "revoked for good" in user.run("north", "token", "south", code=2)
    assert_removed(user.type("west", "join", *own, "--accept-code"))
    project.await_steps(north=north, east=east)

    user.run("north", "stop")
    north.end()
    north = user.type("north", "join", *options, *MODULE)
    assert_removed(south)
    assert_removed(user.type("south", "join", *own, "--accept-code"))
    project.await_steps(north=north, east=east)
    assert project.finish(north, east) == [0, 0]
    assert "warning: The owner has revoked the token of south" in north.printed()
    story = next(north.folder.glob("runs/*/log.txt")).read_text()
    assert "south has joined" in story and "south is removed" in story and "north continues the run" in story
    assert "was lost" not in story + north.printed()


@pytest.mark.slow
def test_a_restarted_run_waits_for_all_its_machines_after_the_removal_of_an_unused_token(user):
    project = Project(user, "north")
    options = "--invite", f"127.0.0.1:{free_ports(1)[0]}", "--members", "2", "--name", "north", "--share-code"
    north = user.type("north", "join", *options, *MODULE)
    east = user.type("east", "join", "--token", await_token(north), "--accept-code", "--name", "east")
    project.await_steps(10, north=north, east=east)
    assert "no machine named south is connected, so check the spelling" in user.run("north", "remove", "south")
    user.run("north", "stop")
    north.end()
    east.kill()

    await_line(user.type("north", "join", *options, *MODULE), "has joined as the first one")

    assert user.status("north")["waits_for"] == "1 more of its 2 machines: east"


@pytest.mark.slow
def test_a_removal_and_the_shared_code_outlive_the_leader(user, timeouts):
    timeouts("leader = 10s")
    project = Project(user, "north")
    ports = dict(zip(["north", "east", "west"], free_ports(3)))
    user.run("owner", "invite", *(f"127.0.0.1:{port}" for port in ports.values()))
    invitation = "--invitation", str(user.folder("owner") / "invitation")

    def join(name, *words):
        return user.type(name, "join", *invitation, "--name", name, "--listen", str(ports[name]), *words)

    machines = {"north": join("north", "--share-code", "--members", "4", *MODULE)}
    await_line(machines["north"], "so it may lead")
    status = user.status("owner", *invitation)
    assert (status["state"], status["leader"]) == ("waiting", None)
    assert f"missing: 127.0.0.1:{ports['east']}, 127.0.0.1:{ports['west']}" in status["waits_for"]

    machines.update({name: join(name, "--accept-code") for name in ("east", "west")})
    own = "--token", user.token_for("south", "owner", *invitation)
    south = user.type("south", "join", *own, "--accept-code")
    project.await_steps(**machines, south=south)
    assert "its machine is cut off" in user.run("owner", "remove", "south", *invitation)
    assert_removed(south)
    assert "waiting up to" not in south.printed()

    assert user.status("owner", *invitation)["leader"]["name"] == "north"
    await_line(machines["north"], "the run survives the loss of this machine")
    machines.pop("north").kill()
    wait("a takeover", lambda: any("this machine leads" in each.printed() for each in machines.values()))
    project.await_steps(**machines)
    assert_removed(user.type("south", "join", *own, "--accept-code"))
    assert user.status("owner", *invitation)["removed"] == ["south"]

    machines["new"] = user.type("new", "join", "--token", user.token_for("new", "owner", *invitation), "--accept-code")
    project.await_steps(**machines)
    assert FILES <= user.files("new")
    assert project.finish(*machines.values()) == [0, 0, 0]
