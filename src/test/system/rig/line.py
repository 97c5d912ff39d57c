#!/usr/bin/env python3
"""A line with delay and loss between two network namespaces, for kernels without netem. `network.sh router` starts it.

usage: line.py NODE ROUTER DELAY_MS LOSS_PERCENT. It makes the devices `eth0` in NODE and `lan` in ROUTER, and ends with
    these namespaces.
"""

from __future__ import annotations

import fcntl
import os
import random
import select
import struct
import subprocess
import sys
import time
from collections import deque

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000


def device(namespace: str, name: str) -> int:
    """Makes the device here and moves it, because an open device keeps the namespace of its making alive."""
    descriptor, temporary = os.open("/dev/net/tun", os.O_RDWR), f"line{os.getpid()}"
    fcntl.ioctl(descriptor, TUNSETIFF, struct.pack("16sH", temporary.encode(), IFF_TUN | IFF_NO_PI))
    subprocess.run(["ip", "link", "set", temporary, "netns", namespace, "name", name], check=True)
    return descriptor


def carry(near: int, far: int, delay: float, loss: float) -> None:
    draw = random.Random(1)
    flying: deque[tuple[float, int, bytes]] = deque()
    while True:
        wait = max(0.0, flying[0][0] - time.monotonic()) if flying else None
        for source in select.select([near, far], [], [], wait)[0]:
            try:
                packet = os.read(source, 1 << 16)
            except OSError:  # The namespace is deleted.
                return
            if draw.random() >= loss:
                flying.append((time.monotonic() + delay, far if source == near else near, packet))
        while flying and flying[0][0] <= time.monotonic():
            try:
                os.write(*flying.popleft()[1:])
            except OSError:  # The device is down.
                continue


if __name__ == "__main__":
    carry(device(sys.argv[1], "eth0"), device(sys.argv[2], "lan"), float(sys.argv[3]) / 1000, float(sys.argv[4]) / 100)
