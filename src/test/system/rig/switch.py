"""Hosts on a switch, as network namespaces. Their names have this process's id, so several runs can go at once."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
from collections.abc import Iterator

BURST, QUEUE = "4kb", "300kb"
PREFIX = f"lab-{os.getpid()}"
SWITCH = f"{PREFIX}-switch"


def namespace(rank: int) -> str:
    return f"{PREFIX}-{rank}"


def address(rank: int) -> str:
    return f"10.99.0.{10 + rank}"


def _call(command: str) -> str:
    return subprocess.run(command.split(), check=True, stdout=subprocess.PIPE, text=True, timeout=60).stdout


def processes(name: str) -> list[int]:
    """All that the run has started in a namespace."""
    return [int(pid) for pid in _call(f"ip netns pids {name}").split()]


def kill(name: str) -> None:
    for pid in processes(name):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)


def plug(rank: int, connected: bool) -> None:
    """Takes a host off the switch, or puts it back. It notices nothing but the silence."""
    _call(f"ip -n {SWITCH} link set port-{rank} {'master bridge' if connected else 'nomaster'}")


def send_signal(rank: int, number: int) -> None:
    for pid in processes(namespace(rank)):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def put_behind_router(rank: int) -> None:
    """The host can open connections, but nobody can open one to it."""
    rules = "table ip router { chain in { type filter hook input priority 0; iif eth0 tcp flags == syn drop; }; }"
    _call(f"ip netns exec {namespace(rank)} nft {rules}")


def reset(rank: int) -> None:
    """Breaks all connections of a host."""
    _call(f"ip netns exec {namespace(rank)} ss -K -t state established")


def silence_connections(rank: int) -> None:
    """Drops all further packets of a host's present TCP connections, both ways. New connections work."""
    nft = f"ip netns exec {namespace(rank)} nft"
    lines = _call(f"ip netns exec {namespace(rank)} ss -4Htn").splitlines()
    outgoing = [[end.split(":") for end in line.split()[3:5]] for line in lines]
    for hook, pairs in ("output", outgoing), ("input", [pair[::-1] for pair in outgoing]):
        rules = " ".join(
            f"ip saddr {source} tcp sport {source_port} ip daddr {target} tcp dport {target_port} drop;"
            for (source, source_port), (target, target_port) in pairs
        )
        _call(f"{nft} table ip silence {{ chain {hook} {{ type filter hook {hook} priority 0; {rules} }}; }}")


def _remove(name: str) -> None:
    kill(name)
    _call(f"ip netns del {name}")


@contextlib.contextmanager
def hosts(count: int) -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        for name in (SWITCH, *map(namespace, range(count))):
            _call(f"ip netns add {name}")
            stack.callback(_remove, name)
        _call(f"ip -n {SWITCH} link add name bridge up type bridge")
        for rank in range(count):
            host = namespace(rank)
            _call(f"ip link add port-{rank} netns {SWITCH} type veth peer name eth0 netns {host}")
            _call(f"ip -n {SWITCH} link set port-{rank} master bridge up")
            _call(f"ip -n {host} address add {address(rank)}/24 dev eth0")
            _call(f"ip -n {host} link set eth0 up")
            _call(f"ip -n {host} link set lo up")
            # Linux's default, whatever the machine has. With BBR gloo's all-reduce leaves a quarter of the link idle.
            _call(f"ip -n {host} route replace 10.99.0.0/24 dev eth0 src {address(rank)} congctl cubic")
        yield


def _link_ends(count: int) -> Iterator[tuple[str, str]]:
    for rank in range(count):
        yield namespace(rank), "eth0"
        yield SWITCH, f"port-{rank}"


def limit(count: int, bits_a_second: int) -> None:
    """Limits the links of this many hosts, both ways."""
    for name, device in _link_ends(count):
        _call(f"tc -n {name} qdisc replace dev {device} root tbf rate {bits_a_second}bit burst {BURST} limit {QUEUE}")


def limit_uplink(rank: int, bits_a_second: int) -> None:
    _call(
        f"tc -n {namespace(rank)} qdisc replace dev eth0 root tbf rate {bits_a_second}bit burst {BURST} limit {QUEUE}"
    )


def lift_limit(count: int) -> list[int]:
    """Returns the bytes that each host has sent under the limit, with all headers."""
    sent = [
        json.loads(_call(f"tc -n {namespace(rank)} -s -j qdisc show dev eth0"))[0]["bytes"] for rank in range(count)
    ]
    for name, device in _link_ends(count):
        _call(f"tc -n {name} qdisc del dev {device} root")
    return sent
