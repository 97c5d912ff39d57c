"""Fakes of the JVM's dealer."""

import json
import threading
from contextlib import suppress

from laconic._data.pooled import Shares

PASS = 1 << 32


def _reply(connection, **fields):
    connection.sendall(json.dumps({"trained": 0, "left_out": 0, **fields}).encode() + b"\n")


class Dealer:
    """Gives each pass's numbers in ascending order to whoever asks.

    So the workers race for them, as in a real run. A test that needs a worker's numbers takes `ListDealer` or `Rota`.
    """

    def __init__(self):
        self.repeated = {}  # after dealing a key's number, the dealer gives out these numbers again
        self.late = []  # these numbers of a pass come back when the first worker lingers at its end
        self.closed = set()  # the ranks of the sites that have left a pass
        self.done = []  # the numbers that are in the common model
        self.suspects, self.left_out = {}, []  # each suspect with the rank of its worker
        self.step_limit, self.steps = PASS, {}  # with equal steps: the first that must wait; by rank, the last request
        self.sizes = {}  # by rank, what its screen has published
        self._finished, self._settled = set(), {}
        self._told = {}  # by lane, the highest settled number that any worker has told
        self._next, self._returned, self._limits, self._lock = {}, {}, {}, threading.Lock()

    def serve(self, connection, path, rank):
        connection.connect(path)
        threading.Thread(target=self._serve, args=[connection, rank], daemon=True).start()

    def _requests(self, lines, rank):
        for request in map(json.loads, lines):
            if "sizes" in request:
                self.sizes[rank] = request["sizes"]
            else:
                yield request

    def _serve(self, connection, rank):
        drawn, received, merged = {}, {}, {}
        with connection, connection.makefile("rb") as lines, suppress(ConnectionError):
            for request in self._requests(lines, rank):
                lane = request["lane"]
                self._told[lane] = max(request.get("settled", 0), self._told.get(lane, 0))
                if request["do"] == "draw":
                    number = self._draw(lane, request["floor"], request["limit"], self._told[lane], rank)
                    drawn.setdefault(lane, []).extend([number] * (number >= 0))
                    limit = self._limits.get((lane, request["floor"] // PASS), -1)
                    _reply(
                        connection, number=number, limit=limit, suspect=number in self.suspects, **self._ledger(request)
                    )
                elif request["do"] == "linger":
                    _reply(connection, number=self._linger(lane, request["floor"] // PASS))
                elif request["do"] == "step":
                    self.steps[rank] = request
                    _reply(connection, number=request["floor"] if request["floor"] < self.step_limit else -1)
                elif request["do"] in ("ledger", "settle"):
                    _reply(connection, **self._ledger(request))
                elif request["do"] == "receive":
                    received.setdefault(lane, []).append(request["number"])
                    drawn[lane] = [each for each in drawn.get(lane, ()) if each != request["number"]]
                elif request["do"] == "close" and "settled" not in request:  # The worker has taken another one's state.
                    self._undo(lane, drawn.pop(lane, []), request, rank)
                elif request["do"] == "undo":
                    self._undo(lane, [received[lane].pop() for _ in range(request["count"])], request, rank)
                elif request["do"] == "merged":
                    numbers = received.get(lane, [])[merged.get(lane, 0) : request["count"]]
                    self.done += [each % PASS for each in numbers]
                    self._finished.update((lane, each) for each in numbers)
                    merged[lane] = max(merged.get(lane, 0), request["count"])

    def _linger(self, lane, current):
        with self._lock:
            numbers, self.late = [current * PASS + each for each in self.late], []
            self._returned.setdefault((lane, current), []).extend(numbers)
            return numbers[0] if numbers else -2

    def _undo(self, lane, numbers, request, rank):
        with self._lock:
            self.suspects.update(dict.fromkeys(request.get("suspects", ()), rank))
            for number in numbers:
                if number in request.get("bad", ()):
                    self.left_out.append(number)
                    self._finished.add((lane, number))
                else:
                    self._returned.setdefault((lane, number // PASS), []).append(number)

    def _ledger(self, request):
        lane = request["lane"]
        number = max(self._settled.get(lane, 0), request["settled"], request["ended"] * (request["do"] == "settle"))
        while (is_end := number == self._limits.get((lane, number // PASS))) or (lane, number) in self._finished:
            number += PASS - number % PASS if is_end else 1
        self._settled[lane] = number
        return {"settled": number, "trained": len(self.done), "last_left_out": self.left_out}

    def _draw(self, lane, floor, limit, settled, rank):
        with self._lock:
            key = lane, floor // PASS
            if lane:
                limit = self._limits[key] = min(
                    (each for each in (limit, self._limits.get(key, -1)) if each >= 0), default=-1
                )
            number = max(floor, self._next.setdefault(key, settled))
            for each in self._returned.get(key, ()):
                if self.suspects.get(each) != rank or 0 <= limit <= number:
                    self._returned[key].remove(each)
                    return each
            if 0 <= limit <= number:
                return -2
            self._next[key] = number + 1
            self._returned.setdefault(key, [])[:0] = [
                number - number % PASS + each for each in self.repeated.pop(number % PASS, [])
            ]
            return number


class EndingDealer(Dealer):
    """Keeps the last steps for worker 0.

    The JVM's dealer keeps all workers until the last step is in the model. `Dealer` does not, so a faulty worker could
    be left alone with its own suspect, and blame that batch.
    """

    LAST_STEPS = 12

    def _draw(self, lane, floor, limit, settled, rank):
        is_ending = self._next.get((lane, 0), 0) >= limit - self.LAST_STEPS
        return -2 if rank and is_ending else super()._draw(lane, floor, limit, settled, rank)


class ListDealer(Dealer):
    """Gives each worker the numbers of its list, in that order."""

    def __init__(self, *lists):
        super().__init__()
        self._lists = [iter(each) for each in lists]

    def _draw(self, lane, floor, limit, settled, rank):
        return next(self._lists[rank], -2)


class SiteDealer(Dealer):
    """Gives each site its own numbers at once, so a site may lead by any amount."""

    accumulation = 1  # a trainer's
    ahead = 0  # so many numbers beyond a finished script's last one are settled, as by a dealer that has dealt ahead
    finished = None  # a site that has left its block, and the number after its last one

    def __init__(self):
        super().__init__()
        self.received = {}  # by rank, the numbers that count as trained

    def _serve(self, connection, rank):
        shares, following, end = None, 0, 0
        with connection, connection.makefile("rb") as lines, suppress(ConnectionError):
            for request in self._requests(lines, rank):
                if request["do"] == "site":
                    shares = Shares(request["site"], request["counts"])
                elif request["do"] == "close":
                    self.closed.add(rank)
                elif request["do"] == "receive":
                    self.received.setdefault(rank, []).append(request["number"])
                elif request["do"] == "undo":
                    del self.received[rank][-request["count"] :]
                elif request["do"] == "leave" and self.ahead:
                    end = max(request["ended"], request["current"] * PASS) + self.ahead
                elif request["do"] == "draw":
                    reached = request["current"] * PASS + request["reached"] // self.accumulation
                    floor = max(following, request["floor"], reached, request["settled"] if self.ahead else 0)
                    number = floor - floor % PASS + shares.following(floor % PASS)
                    is_over = 0 <= request["limit"] <= number
                    following = number + (not is_over)
                    _reply(
                        connection, number=-2 if is_over else number, settled=request["ended"], finished=self.finished
                    )
                elif request["do"] in ("ledger", "settle"):
                    _reply(connection, settled=max(end, request["ended"]))


class Rota(Dealer):
    """Gives each worker a fixed share of the numbers, by its speed.

    After a restart a worker repeats the numbers of its last turn.
    """

    def __init__(self, speeds):
        super().__init__()
        self._ranks = [
            rank
            for _, rank in sorted(((k + 0.5) / speed, rank) for rank, speed in enumerate(speeds) for k in range(speed))
        ]

    def _serve(self, connection, rank):
        received, following, settled = [], 0, 0
        with connection, connection.makefile("rb") as lines, suppress(ConnectionError):
            for request in self._requests(lines, rank):
                if request["do"] == "draw":
                    settled = max(settled, request["settled"])
                    number = max(following, request["floor"], settled)
                    while self._ranks[number % len(self._ranks)] != rank:
                        number += 1
                    is_over = 0 <= request["limit"] <= number
                    following = number + (not is_over)
                    _reply(connection, number=-2 if is_over else number, settled=settled)
                elif request["do"] == "linger":
                    _reply(connection, number=-2)
                elif request["do"] in ("ledger", "settle"):
                    _reply(connection, settled=max(settled, request["ended"] * (request["do"] == "settle")))
                elif request["do"] == "receive":
                    received.append(request["number"])
                elif request["do"] == "undo":
                    del received[-request["count"] :]
                elif request["do"] == "merged" and request["count"]:
                    settled = received[request["count"] - 1] + 1
                elif request["do"] == "close":
                    following = received[-1] + 1 if received else 0
