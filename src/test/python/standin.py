"""A fake JVM for real worker processes: it averages their models, and relays the calls between workers.

Calls are served one at a time, when no worker computes. So a run is deterministic, unless `Dealer` deals its batches.
With a delay or fragments the workers merge each answer into their own models, as `LoopVector` in the Java sources
describes.
"""

import json
import math
import os
import signal
import socket
import struct
import tempfile
from textwrap import dedent

import numpy as np
import signs
from dealer import Dealer
from forks import TIMEOUT

from laconic import tensorfile
from laconic._pace import common_moments

RANGE = 5
"""So small that every model has several ranges, and most parameters are cut."""

SENT = 0.75
"""With fragments, the share of a worker's displacement that counts.

The rest is its residual, as after a compression.
"""

IMPORTS = "import os, sys, torch, laconic, gpu, toy\nfrom torch import nn\nfrom torch.utils.data import *\n"


class Tapped(socket.socket):
    """Shows the run all bytes that a reader of `makefile` gets from a script."""

    def __init__(self, run, fileno=None):
        super().__init__(socket.AF_UNIX, fileno=fileno)
        self._run = run

    def recv_into(self, buffer):
        count = super().recv_into(buffer)
        self._run.tap(self, buffer[:count])
        return count


class Worker:
    """One worker process, and the connection to it."""

    def __init__(self, run, rank, returning):
        self.run, self.rank, self.returning = run, rank, returning
        self.pending, self.call, self.answer = False, None, None
        self.waited = 0  # for how many other calls its screen's call has waited; infinite for any other call
        self.slots = self.vector = b""  # the shared memory, once the script has described its model
        self.kept = []  # the rounds of the checkpoints beside which its state is on the disk
        self.first = None  # the initial model, if this worker has sent it
        self.loads = 0  # how often it has begun to read a whole model
        self.base = None  # of a loop that merges: the next merge adds the common model minus this vector
        self._folder = tempfile.TemporaryDirectory(dir="/tmp")  # A socket's path must be short.
        self.file = f"{self._folder.name}/vectors"
        self.side = Tapped(run)
        self.side.settimeout(TIMEOUT)
        variables = {
            "DEPARTS": 1,
            "SOCKET": f"{self._folder.name}/socket",
            "RANK": rank,
            "LOCAL_RANK": rank,
            "WORKERS": run.count,
            "SEED": run.begin["seed"],
            "SITE_SEED": run.site_seed,
            "RANGE": run.range,
            "PROCESSES": run.groups.get(rank, run.processes),
            "USUAL_PROCESSES": run.processes * (rank in run.groups),
            "LOOP_STATE": run.folder / f"worker-{rank}.state",
        }
        self._listener = socket.socket(socket.AF_UNIX)
        self._listener.bind(variables["SOCKET"])
        self._listener.listen()
        self._listener.settimeout(TIMEOUT)
        variables = {f"LACONIC_{name}": str(value) for name, value in variables.items()}
        variables.update({"FORK_FOLLOWERS": "1"} if run.forks_followers else {})
        self.pid = run.forks.start(run.script, run.folder / f"output-{rank}", variables)

    def connect(self):
        self._socket = Tapped(self.run, self._listener.accept()[0].detach())
        self._socket.settimeout(TIMEOUT)
        self._lines = self._socket.makefile("rb")

    def send(self, fields, data=b""):
        self._socket.sendall(json.dumps({**fields, "bytes": len(data)} if data else fields).encode() + b"\n" + data)

    def receive(self, until=lambda: False):
        """The next reply or call, and its bytes."""
        while not until():
            line = self._lines.readline()
            assert line, f"worker {self.rank} has hung up"
            fields = json.loads(line)
            data = self._lines.read(fields.pop("bytes", 0))
            self.run.tap("memory", self.slots, self.vector)
            if "progress" not in fields or "ask" in fields:
                return fields, data
            if "copy" in fields:
                self._copy(fields["copy"], fields["range"])
            elif "kept" in fields:
                self.kept.append(fields["kept"])
                self.kept_step = fields["kept_step"]
            else:
                self.run.on_progress(self.rank, fields, data)

    def drain(self):
        for fields in map(json.loads, self._lines):
            self.run.on_progress(self.rank, fields, self._lines.read(fields.pop("bytes", 0)))

    def _copy(self, what, index):
        length = self.slots.shape[1]
        where = slice(index * length, (index + 1) * length)
        slot = self.slots[index % 2][: len(self.vector[where])]
        if what == "read":
            slot[:] = self.run.x[where]
            self.loads += index == 0
        else:
            self.first[where] = slot
        self.send({})

    def prepare(self):
        """Writes the change that the loop must merge, and returns the fields of a request for steps."""
        run, merges = self.run, self.base is not None
        spans = sorted({run.span(round) for round in range(self.round, len(run.rounds))}) if merges else []
        spans = [(start, stop, sum(b - a for a, b in spans[:index])) for index, (start, stop) in enumerate(spans)]
        if run.merges:
            self.vector[:] = np.nan
        for start, stop, at in spans:
            self.vector[at : at + stop - start] = run.x[start:stop] - self.base[start:stop]
        fields = self._sum_signs(spans) if merges and run.signs else {"changed": spans}
        self.base, self.round = run.x.copy() if run.merges else None, len(run.rounds)
        fields.update(report=[(*run.span(self.round), 0)], fragments=run.fragments or 1)
        fields["count"] = run.local_steps * run.speeds[self.rank]
        return {
            "vector": self.vector.filename,
            "delay": run.delay,
            "merge": merges,
            "residual": run.fragments > 0,
            "at_start": run.x is self.first,
            **fields,
        }

    def _sum_signs(self, spans):
        """The merge as a sum of the counted uplink and the answers."""
        run, terms = self.run, {span[:2]: [] for span in spans}
        for round in range(self.round, len(run.rounds)):
            own = [run.uplinks[self.rank, round]] if (self.rank, round) in run.uplinks else []
            terms[run.span(round)] += [*own, -run.downlinks[round]]
        for start, stop, at in spans:
            self.vector[at : at + stop - start] = np.nan if run.signs == "bits" else sum(terms[start, stop])
        if run.signs == "bits":
            return {"changed": [], "bits": signs.write(f"{self.file}-bits", terms.items())}
        return {"changed": spans}

    def displacement(self):
        """What counts of the loop's report."""
        if not self.run.merges:
            return np.array(self.vector)
        span, x = slice(*self.run.span(self.round)), self.run.x
        counted, reported = np.zeros_like(x), self.vector[: len(x[span])]
        counted[span] = (x[span] - reported) * (SENT if self.run.fragments else 1)
        if self.run.signs:
            counted[span] = self.run.uplinks[self.rank, self.round] = signs.compressed(x[span] - reported)
        self.base[span] = x[span] - counted[span] if self.run.fragments else reported
        return counted

    def ask_side(self, data):
        """Asks the thread that answers during the script's steps."""
        self.side.sendall(struct.pack(">I", len(data)) + data)
        with self.side.makefile("rb") as replies:
            self.run.pieces.append(replies.read(struct.unpack(">I", replies.read(4))[0]))
        return self.run.pieces[-1]

    def end(self, kill=False):
        """Disconnects, and returns the exit code."""
        if kill:
            os.killpg(self.pid, signal.SIGKILL)
        if hasattr(self, "_lines"):
            self._lines.close()
            self._socket.close()
        self._listener.close()
        self.side.close()
        self._folder.cleanup()
        return self.run.forks.wait(self.pid)


class Run:
    """A run of one script. It is over after `finish` or `disconnect`."""

    def __init__(
        self,
        forks,
        folder,
        script,
        workers=2,
        local_steps=2,
        processes=1,
        forks_followers=False,
        delay=0,
        fragments=0,
        dealer=None,
        signs=None,
        **begin,
    ):
        """forks_followers: whether a group's leader forks them, which saves their imports. fragments: 0 for none and no
        residual. signs: with fragments, "bits" or "floats" for messages of signs whose sum reaches a loop so."""
        self.signs, self.uplinks, self.downlinks = signs, {}, {}
        self.processes, self.forks_followers, self.delay, self.fragments = processes, forks_followers, delay, fragments
        self.merges, self.range = bool(delay or fragments), RANGE
        self.forks, self.folder, self.count, self.local_steps = forks, folder, workers, local_steps
        self.begin = {"protocol": 1, "seed": 7, "workers": workers, "split": "shuffled", "steps": True, **begin}
        self.script = folder / "train.py"
        self.script.write_text(IMPORTS + dedent(script))
        self.workers, self.codes, self.errors, self.description = {}, {}, {}, {}
        self.warnings, self.understood, self.early, self.answers = [], [], [], []
        self.logged = {}  # by worker and name, the entries of `LoggedNumbers`
        self.damaged = []  # the files that the scripts have named
        self.rounds = []  # for each round and worker that took part, what its script recorded
        self.statuses = {rank: [] for rank in range(workers)}  # what each worker has told with each report
        # the replies of all side channels; the workers that have reported all their steps
        self.pieces, self.departed, self.jumps = [], set(), []
        self.x, self.dealer, self.tallies, self.sites = None, dealer or Dealer(), {}, {}
        self.skips = {}  # by worker, the last that it has told
        self.gpus = {}  # by worker, all readings that it has sent
        self.sent = None  # if a test sets it to a dict: for each way out of the scripts, all bytes
        self.asked = []  # the worker and the kind of each call, once for each attempt to serve it
        self.site_seed = "tests"
        self.posts = []  # of second moments: the site, the round, and the factors
        self.speeds = [1] * workers
        self.groups = {}  # the processes of the workers that have another number than the run
        self._stops = False  # whether a trainer has asked all to stop
        self._early = {}  # by worker, the records of a round that it has not reported yet
        self._kept = {}  # those that its last saved state includes
        self._values, self._buffers, self._replies, self._read = {}, {}, {}, {}

    def tap(self, way, *pieces):
        if self.sent is not None:
            self.sent.setdefault(way, bytearray()).extend(b"".join(pieces))

    def span(self, round):
        """The coordinates that a round reports."""
        count, size = self.fragments or 1, len(self.x)
        return round % count * size // count, (round % count + 1) * size // count

    def start(self, *ranks, returning=False):
        new = [Worker(self, rank, returning) for rank in ranks or range(self.count)]
        self.workers.update({worker.rank: worker for worker in new})
        for worker in new:
            worker.connect()
            self._early.setdefault(worker.rank, []).extend([{"restarted": True}] * (returning and self.merges))
        answers = self._exchange({worker: {"do": "begin", **self.begin, "vectors": worker.file} for worker in new})
        self.description.update(answers)
        for worker in new if not self.errors else ():
            worker.side.connect(f"{os.path.dirname(worker.file)}/side")
            if os.path.exists(f"{os.path.dirname(worker.file)}/deals"):
                self.dealer.serve(Tapped(self), f"{os.path.dirname(worker.file)}/deals", worker.rank)
            worker.slots = np.memmap(worker.file, np.float32, "r+", shape=(2, answers[worker.rank]["range"]))
            worker.vector = np.memmap(f"{worker.file}-loop", np.float32, "w+", shape=answers[worker.rank]["dimension"])
            if self.x is None:
                worker.first = np.zeros(len(worker.vector), np.float32)
                self._exchange({worker: {"do": "start"}})
                self.x = worker.first
        return self

    def train(self, rounds=200, without=(), departing=(), **fields):
        """Takes so many rounds; fewer if all scripts have left, or one has failed."""
        for _ in range(rounds if not self.errors else 0):
            pending = [worker for rank, worker in sorted(self.workers.items()) if rank not in without]
            request = {"do": "steps", "round": len(self.rounds), "stop": self._stops, **fields}
            answers = self._exchange(
                {
                    each: {
                        **each.prepare(),
                        **request,
                        "worker": each.rank,
                        "returning": each.returning,
                        "depart": each.rank in departing,
                    }
                    for each in pending
                }
            )
            took = [worker for worker in pending if "left" not in answers[worker.rank]]
            if self.errors or not took:
                break
            step = np.mean([worker.displacement() for worker in took], axis=0)
            if self.signs:
                span = slice(*self.span(len(self.rounds)))
                step[span] = self.downlinks[len(self.rounds)] = signs.compressed(step[span])
            self.x = self.x - step
            self.rounds.append({worker.rank: self.new_records(worker.rank, len(self.rounds)) for worker in took})
            self.answers.append(answers)
        return self

    def request(self, do, *ranks, **fields):
        """Sends some or all workers a request about the common model."""
        pending = [self.workers[rank] for rank in ranks or self.workers]
        mean = self._mean(len(self.rounds))
        if (b"?look" if do == "look" else b"?export") in mean and do != "keep":
            mean = self._whole_mean()
        answers = self._exchange({worker: {"do": do, **fields} for worker in pending}, mean)
        if do == "keep":
            self._kept.update({worker.rank: (len(self.rounds), list(self._unread(worker.rank))) for worker in pending})
        return answers

    def prepare_return(self, rank):
        """As `ModelProcess.prepareReturn`."""
        if self._exchange({self.workers[rank]: {"do": "prepare", "worker": rank, "round": len(self.rounds)}})[rank].get(
            "restart"
        ):
            self.kill(rank)
            self.start(rank, returning=True).prepare_return(rank)
        return self

    def _whole_mean(self):
        """Asks the scripts for the buffers that they have not published."""
        question = json.dumps({"tensors": len(self.rounds)}).encode()
        replies = [
            worker.send({"do": "state"}, question) or worker.receive()[1] for _, worker in sorted(self.workers.items())
        ]
        return _mean_of([reply[8:] for reply in replies if reply[:8] == max(each[:8] for each in replies)])

    def export(self):
        path = self.folder / "model.safetensors"
        self.request("export", min(self.workers), path=str(path))
        self.tap("model file", path.read_bytes())
        return tensorfile.read(path)

    def finish(self):
        """Has the model written, and ends the scripts as the run's outcome demands."""
        self.model = self.export() if self.x is not None else None
        if not self.errors:
            self.request("end")
        return self.disconnect()

    def finish_and_drain(self):
        """As `finish`, but also reads the lines that the scripts send until they exit."""
        self.request("end")
        for worker in self.workers.values():
            worker.drain()
        return self.disconnect()

    def finish_on_machines(self, result="run-1"):
        """As `finish` in `laconic join`. Each worker's copy of the model file is in `machine-RANK`."""
        self.model = self.export()
        mean = self._mean(len(self.rounds))
        ends = {}
        for rank, worker in self.workers.items():
            folder = self.folder / f"machine-{rank}"
            folder.mkdir(exist_ok=True)
            ends[worker] = {"do": "end", "result": result, "path": str(folder / "model.safetensors")}
        self._exchange(ends, self._whole_mean() if b"?export" in mean else mean)
        for worker in self.workers.values():
            worker.drain()
        return self.disconnect()

    def disconnect(self):
        for rank in list(self.workers):
            self.codes[rank] = self.workers.pop(rank).end()
        self.last = {rank: self.new_records(rank) for rank in range(self.count)}
        return self

    def kill(self, *ranks):
        for rank in ranks or list(self.workers):
            self.workers.pop(rank).end(kill=True)
            self.new_records(rank)  # of a round that is lost
            round, kept = self._kept.get(rank, (None, []))
            self._early[rank] = list(kept) if round == len(self.rounds) and self.delay else []

    def resume(self, lost=0):
        """Writes a checkpoint, dies so many rounds later, and starts again from the checkpoint."""
        self.request("keep")
        x, rounds = self.x, list(self.rounds)
        bases = {
            rank: (worker.base.copy(), worker.round) for rank, worker in self.workers.items() if worker.base is not None
        }
        self.train(lost)
        self.x, self.rounds = x, rounds
        self.kill()
        self._values, self._buffers, self._replies = {}, {}, {}
        self.start()
        for rank, saved in bases.items():
            self.workers[rank].base, self.workers[rank].round = saved
        return self

    def stop(self):
        """Writes a checkpoint as on a cluster, and kills all workers after that round.

        The run returns to the checkpoint.
        """
        x, rounds = self.x, list(self.rounds)
        self.train(1, keep=True)
        self.request("look")  # A loop reads this request when it has ended its step.
        self.await_kept(len(rounds)).kill()
        self.x, self.rounds, self._values, self._buffers, self._replies = x, rounds, {}, {}, {}
        return self

    def finish_and_keep(self):
        """Ends a finished run as on a cluster, so that a longer script can go on."""
        self.request("keep", last=len(self.rounds))
        self.finish()
        self._values, self._buffers, self._replies, self._kept = {}, {}, {}, {}
        return self

    def grow(self, count):
        """Gives a stopped run further workers, as `--continue` does."""
        self.count = self.begin["workers"] = count
        self.statuses = {rank: self.statuses.get(rank, []) for rank in range(count)}
        self.speeds = [1] * count
        return self

    def await_kept(self, round):
        for worker in self.workers.values():
            worker.receive(until=lambda worker=worker: round in worker.kept)
        return self

    def _unread(self, rank):
        path = self.folder / f"records-{rank}"
        lines = path.read_text().split("\n")[:-1] if path.exists() else []
        new, self._read[rank] = lines[self._read.get(rank, 0) :], len(lines)
        self._early.setdefault(rank, []).extend(map(json.loads, new))
        return self._early[rank]

    def new_records(self, rank, round=math.inf):
        """Up to the end of a round. A loop with a delay may have begun the next one."""
        unread = self._unread(rank)
        end = next((at for at, each in enumerate(unread) if each.get("round", 0) > round), len(unread))
        self._early[rank] = unread[end:]
        return unread[:end]

    def records(self, rank, field):
        """All of a worker's records that have a field, after the run's end."""
        return [each for round in [*self.rounds, self.last] for each in round.get(rank, ()) if field in each]

    def values(self, field):
        """For each worker, the values that it recorded for a field."""
        return [[each[field] for each in self.records(rank, field)] for rank in range(self.count)]

    def output(self, rank):
        return (self.folder / f"output-{rank}").read_text()

    def on_progress(self, rank, fields, data):
        if "round" in fields:
            self._buffers.setdefault(rank, {})[fields["round"]] = data
        elif "publish" in fields:
            self._values[rank, fields["publish"]] = json.loads(data)
        elif "logged" in fields:
            for name, entries in fields["logged"].items():
                self.logged.setdefault(rank, {}).setdefault(name, []).extend(entries)
        elif "tally" in fields:
            self.tallies[rank] = fields["tally"]
        elif "skips" in fields:
            self.skips[rank] = fields["skips"]
        elif "site_note" in fields:
            self.sites[rank] = fields["site_note"]
        elif "gpus" in fields:
            self.gpus.setdefault(rank, []).append(fields["gpus"])
        elif "jump" in fields:
            self.jumps.append((rank, fields["jump"]))
        elif "departed" in fields:
            self.departed.add(rank)
        elif "trained" in fields:
            self.statuses[rank].append(fields)
        for kind, texts in (
            ("warning", self.warnings),
            ("lost_state", self.warnings),
            ("unsaved", self.warnings),
            ("understood", self.understood),
            ("remark", self.understood),
            ("early", self.early),
            ("damaged", self.damaged),
        ):
            texts.extend([fields[kind]] if kind in fields else [])

    def _exchange(self, requests, data=b""):
        for worker, request in requests.items():
            worker.pending = True
            worker.send(request, data)
        while any(worker.pending for worker in requests):
            for worker in [each for each in requests if each.pending and not each.call]:
                line = worker.receive()
                worker.pending = "ask" in line[0]
                worker.call, worker.answer = (line, None) if worker.pending else (None, line[0])
            self._serve([worker for worker in requests if worker.call])
        self.errors.update({worker.rank: worker.answer for worker in requests if "error" in worker.answer})
        return {worker.rank: worker.answer for worker in requests}

    def _serve(self, waiting):
        """The last worker first. Whether the others have ended is asked after a round's steps, so that comes last.

        A screen asks again and again, so those calls come after all others, and take turns.
        """
        for worker in waiting:
            worker.waited = worker.waited + 1 if worker.call[0].get("key") == "sizes" else math.inf
        for worker in sorted(waiting, key=lambda each: (-each.waited, b'"end"' in each.call[1], -each.rank)):
            ask = worker.call[0]["ask"]
            self.asked.append((worker.rank, ask))
            if ask == "begin gather":
                worker.fetched, reply = self._reply({**worker.call[0], "round": -1}, b""), b""
            elif ask == "fetched":
                reply = worker.fetched
            else:
                reply = self._pool(worker, *worker.call) if ask.endswith(" moments") else self._reply(*worker.call)
            if reply is not None:
                worker.call, worker.waited = None, 0
                return worker.send({}, reply)
        assert not waiting, f"the workers wait for each other: {[worker.call for worker in waiting]}"

    def _pool(self, worker, call, data):
        """As `MomentPool` in the Java sources."""
        if data:
            self.posts.append((call["site"], call["round"], common_moments.decoded(data)))
            newest = {
                site: factors for site, round, factors in self.posts if round < call["round"] or site == call["site"]
            }
            worker.moments = common_moments.encoded(
                np.average([*newest.values()], 0, [call["weights"][site] for site in newest])
            )
        return b"" if data else worker.moments

    def _reply(self, call, data):
        """None while a worker may still publish what is asked for. All workers get the same reply."""
        busy = [rank for rank, worker in self.workers.items() if worker.pending]
        if call["ask"] == "state":
            peer = self.workers.get(call["worker"])
            return peer.send({"do": "state"}, data) or peer.receive()[1] if peer else b""
        if call["ask"] == "moments":
            return self.workers[call["worker"]].ask_side(data) if call["worker"] in self.workers else b""
        if call["ask"] == "mean":
            return self._mean(call["round"]) if all(rank in self._buffers for rank in busy) else None
        if call["ask"] == "stop":
            self._stops = True
            return b""
        key = call["key"]
        if key == "sizes":
            return json.dumps([self.dealer.sizes.get(rank) for rank in range(self.count)]).encode()
        if call["ask"] == "values":
            is_complete = call["round"] < 0 or all((rank, key) in self._values for rank in busy)
            return (
                json.dumps([self._values.get((rank, key)) for rank in range(self.count)]).encode()
                if is_complete
                else None
            )
        which = (key, call["round"]) if key in ("waiting", "arrival") else key  # These are gathered anew in each round.
        if which not in self._replies and (call["round"] < 0 or all((rank, key) in self._values for rank in busy)):
            self._replies[which] = json.dumps([self._values.get((rank, key)) for rank in range(self.count)]).encode()
        return self._replies.get(which)

    def _mean(self, round):
        if not self._replies.get(round):
            published = [self._buffers[rank] for rank in sorted(self._buffers)]
            nearest = [(max((each for each in own if each <= round), default=min(own)), own) for own in published]
            newest = max((min(at, round) for at, _ in nearest), default=0)
            self._replies[round] = _mean_of([own[at] for at, own in nearest if at >= newest])
        return self._replies[round]


def train_until(run, field, count):
    """Takes rounds until the first worker has so many records with a field."""
    while sum(field in each for round in run.rounds for each in round.get(0, ())) < count:
        rounds = len(run.rounds)
        assert len(run.train(1).rounds) > rounds
    return run


def _mean_of(published):
    """Each tensor is the length of its name, the name, a count, and that many float32."""
    tensors = {}
    for data in published:
        while data:
            start = 8 + struct.unpack_from("<I", data)[0]
            (count,) = struct.unpack_from("<I", data, start - 4)
            tensors.setdefault(data[: start - 4], []).append(np.frombuffer(data, "<f4", count, start))
            data = data[start + 4 * count :]
    return b"".join(
        head + struct.pack("<I", each[0].size) + _combined(head[4:], each).astype("<f4").tobytes()
        for head, each in tensors.items()
    )


def _combined(name, each):
    if name.startswith(b"=~"):  # float64 in pieces of 16 bits
        return np.mean([numbers.astype("<u2").view("<f8") for numbers in each], 0).view("<u2")
    return each[0] if name.startswith(b"=") else np.mean(each, 0, np.float64)
