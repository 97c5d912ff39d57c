"""Fakes of the JVM's dealer."""

from __future__ import annotations

import json
import socket
import threading
from contextlib import suppress

PASS = 1 << 32


class Dealer:
    """Gives each pass's numbers in ascending order to whoever asks."""

    def __init__(self):
        self.repeated = {}  # after dealing a key's number, the dealer gives out these numbers again
        self.done = []  # the numbers that are in the common model
        self._next, self._returned, self._limits, self._lock = {}, {}, {}, threading.Lock()

    def serve(self, path, rank):
        connection = socket.socket(socket.AF_UNIX)
        connection.connect(path)
        threading.Thread(target=self._serve, args=[connection, rank], daemon=True).start()

    def _serve(self, connection, _):
        received, merged = {}, {}
        with connection, connection.makefile("rb") as lines, suppress(ConnectionError):
            for request in map(json.loads, lines):
                lane = request["lane"]
                if request["do"] == "draw":
                    number = self._draw(lane, request["floor"], request["limit"])
                    connection.sendall(json.dumps([number, 0, self._limits.get((lane, request["floor"] // PASS), -1)]).encode() + b"\n")
                elif request["do"] == "receive":
                    received.setdefault(lane, []).append(request["number"])
                elif request["do"] == "undo":
                    for number in [received[lane].pop() for _ in range(request["count"])]:
                        self._returned.setdefault((lane, number // PASS), []).append(number)
                elif request["do"] == "merged":
                    self.done += [each % PASS for each in received.get(lane, [])[merged.get(lane, 0) : request["count"]]]
                    merged[lane] = request["count"]

    def _draw(self, lane, floor, limit):
        with self._lock:
            key = lane, floor // PASS
            if lane:
                limit = self._limits[key] = min((each for each in (limit, self._limits.get(key, -1)) if each >= 0), default=-1)
            if self._returned.get(key):
                return self._returned[key].pop(0)
            number = max(floor, self._next.get(key, 0))
            if 0 <= limit <= number:
                return -2
            self._next[key] = number + 1
            self._returned.setdefault(key, [])[:0] = [number - number % PASS + each for each in self.repeated.pop(number % PASS, [])]
            return number


class Rota(Dealer):
    """Gives each worker a fixed share of the numbers, by its speed. After a restart a worker repeats the numbers of its last turn."""

    def __init__(self, speeds):
        super().__init__()
        self._ranks = [rank for _, rank in sorted(((k + 0.5) / speed, rank) for rank, speed in enumerate(speeds) for k in range(speed))]

    def _serve(self, connection, rank):
        received, following, settled = [], 0, 0
        with connection, connection.makefile("rb") as lines, suppress(ConnectionError):
            for request in map(json.loads, lines):
                if request["do"] == "draw":
                    settled = max(settled, request["settled"])
                    number = max(following, request["floor"], settled)
                    while self._ranks[number % len(self._ranks)] != rank:
                        number += 1
                    is_over = 0 <= request["limit"] <= number
                    following = number + (not is_over)
                    connection.sendall(json.dumps([-2 if is_over else number, settled, -1]).encode() + b"\n")
                elif request["do"] == "receive":
                    received.append(request["number"])
                elif request["do"] == "undo":
                    del received[-request["count"] :]
                elif request["do"] == "merged" and request["count"]:
                    settled = received[request["count"] - 1] + 1
                elif request["do"] == "close":
                    following = received[-1] + 1 if received else 0
