#!/usr/bin/env python3
"""Holds HTTP requests that do not come to their end open at a member, and asks meanwhile whether it is alive and ready.

usage: half-requests.py [--at HOST:PORT] [--count 300] [--seconds 120] [--within 0.1]
Whom the member sends away comes again at once. Exit codes: 0 every answer came in time; 1 one did not.
"""

import argparse
import http.client
import select
import socket
import sys
import time

HALF = b"GET /alive HTTP/1.1\r\nHost: half\r\nX-Slow: "


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--at", default="127.0.0.1:9551")
    parser.add_argument("--count", type=int, default=300)
    parser.add_argument("--seconds", type=float, default=120)
    parser.add_argument("--within", type=float, default=0.1)
    options = parser.parse_args()
    host, port = options.at.rsplit(":", 1)

    def half():
        slow = socket.create_connection((host, int(port)), timeout=10)
        slow.sendall(HALF)
        return slow

    held = {half() for _ in range(options.count)}
    again = 0
    took = {"/alive": [], "/ready": []}
    end = time.monotonic() + options.seconds
    while time.monotonic() < end:
        for path, times in took.items():
            began = time.monotonic()
            asked = http.client.HTTPConnection(host, int(port), timeout=60)
            asked.request("GET", path)
            asked.getresponse().read()
            asked.close()
            times.append(time.monotonic() - began)
        for gone in select.select(list(held), [], [], 0.1)[0]:
            gone.close()
            held.remove(gone)
            held.add(half())
            again += 1
    for path, times in took.items():
        times.sort()
        print(
            f"{path}: {len(times)} answers, half within {1000 * times[len(times) // 2]:.1f} ms,"
            f" the slowest {1000 * times[-1]:.1f} ms"
        )
    print(f"{options.count} half requests were held; {again} were sent away and came again")
    return int(max(times[-1] for times in took.values()) > options.within)


if __name__ == "__main__":
    sys.exit(main())
