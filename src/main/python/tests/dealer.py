"""A fake of the JVM's dealer: it gives each pass's numbers in ascending order to whoever asks."""

from __future__ import annotations

import json
import socket
import threading
from contextlib import suppress

PASS = 1 << 32


class Dealer:
    def __init__(self):
        self.repeated = {}  # after dealing a key's number, the dealer gives out these numbers again
        self.done = []  # the numbers that are in the common model
        self._next, self._returned, self._limits, self._lock = {}, {}, {}, threading.Lock()

    def serve(self, path):
        connection = socket.socket(socket.AF_UNIX)
        connection.connect(path)
        threading.Thread(target=self._serve, args=[connection], daemon=True).start()

    def _serve(self, connection):
        received, merged = {}, {}
        with connection, connection.makefile("rb") as lines, suppress(ConnectionError):
            for request in map(json.loads, lines):
                lane = request["lane"]
                if request["do"] == "draw":
                    number = self._draw(lane, request["floor"], request["limit"])
                    connection.sendall(json.dumps([number, 0, self._limits.get((lane, request["floor"] // PASS), -1)]).encode() + b"\n")
                elif request["do"] == "receive":
                    received.setdefault(lane, []).append(request["number"] % PASS)
                elif request["do"] == "merged":
                    self.done += received.get(lane, [])[merged.get(lane, 0) : request["count"]]
                    merged[lane] = request["count"]

    def _draw(self, lane, floor, limit):
        with self._lock:
            key = lane, floor // PASS
            limit = self._limits[key] = min((each for each in (limit, self._limits.get(key, -1)) if each >= 0), default=-1)
            if self._returned.get(key):
                return self._returned[key].pop(0)
            number = max(floor, self._next.get(key, 0))
            if 0 <= limit <= number:
                return -2
            self._next[key] = number + 1
            self._returned[key] = [number - number % PASS + each for each in self.repeated.pop(number % PASS, [])]
            return number
