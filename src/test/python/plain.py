"""The reference for a run: local SGD in plain PyTorch, on the batches that the workers have recorded."""

import copy

import numpy as np
import toy
from nets import torch
from standin import SENT

COPIED_EVERY = 16
"""With a delay, the steps between two copies of the first worker's buffers."""


def assert_close(model, expected, buffers=True):
    """Compares two state dicts."""
    assert model.keys() == expected.keys()
    for name in model:
        is_trained = name.endswith(("weight", "bias")) and not name.startswith("ema.")
        if is_trained or buffers and "num_batches" not in name:  # A counter of batches is not averaged.
            np.testing.assert_allclose(
                np.array(model[name], float), expected[name].double(), rtol=1e-4, atol=1e-5, err_msg=name
            )


class Worker:
    """A worker's model and optimizer. A model of bfloat16 keeps what the rounding of a merge has lost."""

    def __init__(self, momentum, buffer, dtype, optimizer):
        self.model = toy.network(buffer).to(dtype)
        self.ema = toy.ema_of(self.model) if buffer.startswith("ema") else None
        self.optimizer = toy.OPTIMIZERS[optimizer](self.model.parameters(), 0.0, momentum)
        self.lost, self.residual = torch.zeros_like(self.rounded(), dtype=torch.bfloat16), None
        self.epoch = self.round = None
        self.base = None  # The next merge adds the common model minus this vector.

    def rounded(self):
        return torch.cat([p.detach().flatten() for p in self.model.parameters()]).float()

    def exact(self):
        return self.rounded() + self.lost

    def set(self, vector, span=slice(None)):
        """An optimizer's copy of the weights moves with them."""
        parameters, values = list(self.model.parameters()), self.rounded()
        values[span] = vector[span]
        for p, part in zip(parameters, values.split([p.numel() for p in parameters])):
            old, state = p.detach().clone(), self.optimizer.state.get(p, {})
            p.data.copy_(part.view_as(p))
            if "copy" in state:
                state["copy"] = torch.where(old == p.data, state["copy"], state["copy"] - old + p.data)
        self.lost[span] = (vector - self.rounded())[span]

    def add_residual(self):
        if self.residual is not None:
            self.set(self.exact() + self.residual)
        self.residual = None

    def load_buffers(self, state, chosen):
        for name, tensor in toy.state(self.model, self.ema).items():
            if chosen(name):
                tensor.copy_(state[name])

    def train(self, record, frozen, counts_batches):
        if record["epoch"] != self.epoch:
            self.epoch = record["epoch"]
            self.model.zero_grad()
        if counts_batches:
            self.add_residual()
        for name, p in self.model.named_parameters():
            p.requires_grad_(name not in frozen)
        if self.ema:
            toy.follow(self.ema, self.model)
        self._backward([record, *record["followers"]])
        self.optimizer.param_groups[0]["lr"] = record["lr"]
        if record["steps"]:
            self.add_residual()
            toy.step(self.optimizer)

    def _backward(self, records):
        """As DistributedDataParallel: the mean of the processes' gradients, and the first one's buffers."""
        models = [self.model, *(copy.deepcopy(self.model) for _ in records[1:])]
        for own, *others in zip(*(model.parameters() for model in models)):
            for other in others:
                other.grad = copy.deepcopy(own.grad)
        for model, record in zip(models, records):
            toy.loss(model, record["rows"], record["noise"]).backward()
        for own, *others in zip(*(model.parameters() for model in models)) if records[1:] else ():
            own.grad = sum(each.grad / len(models) for each in [own, *others])


class Replay:
    """The workers and the common model of a run."""

    def __init__(self, run, checks_buffers, *kinds):
        self.run, self.checks_buffers = run, checks_buffers
        self.workers, self._server = [Worker(*kinds) for _ in range(run.count)], Worker(*kinds)
        self.x, self.buffers = self._server.rounded(), {}

    def common(self):
        self._server.set(self.x)
        return {**toy.state(self._server.model, self._server.ema), **self.buffers}

    def answer(self, number, rank):
        """Gives a worker the answer that opens a round."""
        worker, run = self.workers[rank], self.run
        if run.merges and worker.base is not None:
            for start, stop in {run.span(each) for each in range(worker.round, number)}:
                worker.set(worker.exact() + (self.x - worker.base), slice(start, stop))
        else:
            worker.set(self.x)
        worker.round = number
        worker.base = self.x.clone() if run.merges else worker.rounded()
        if number and rank and (not run.delay or number % -(-COPIED_EVERY // run.local_steps) == 0):
            worker.load_buffers(self.common(), lambda name: name.endswith("copied") and name in self.buffers)

    def meet(self, worker, seen):
        assert_close(seen, self.common(), self.checks_buffers)
        if self.run.merges:
            worker.add_residual()
            worker.residual = worker.exact() - self.x if self.run.fragments else None
            worker.set(self.x)
        worker.load_buffers(self.buffers, self.buffers.__contains__)

    def play(self, number, rank, records, frozen, counts_batches):
        worker, answered = self.workers[rank], False
        for record in records:
            if "restarted" in record:
                worker.base = worker.residual = None
            if not answered and not record.get("ahead") and record.keys() & {"rows", "common", "restarted"}:
                self.answer(number, rank)
                answered = True
            if "common" in record:
                self.meet(worker, record["common"])
            if "rows" in record:
                if record["copied"] not in ([], [None]) and self.checks_buffers:
                    assert_close({"copied": record["copied"][0]}, {"copied": worker.model[0][-1].copied})
                worker.train(record, frozen(record), counts_batches)
        if not answered:
            self.answer(number, rank)

    def report(self, number, worker):
        """What counts of a worker's displacement."""
        if not self.run.merges:
            return worker.base - worker.rounded()
        worker.add_residual()
        span, counted = slice(*self.run.span(number)), torch.zeros_like(self.x)
        counted[span] = (self.x - worker.exact())[span] * (SENT if self.run.fragments else 1)
        worker.base[span] = (self.x - counted if self.run.fragments else worker.exact())[span]
        return counted

    def combine(self, number, workers):
        self.x = self.x - torch.from_numpy(np.mean([self.report(number, each).numpy() for each in workers], axis=0))
        states, trained = (
            [toy.state(each.model, each.ema) for each in workers],
            dict(self._server.model.named_parameters()),
        )
        for name in states[0].keys() - trained.keys():
            values = [each[name] for each in states if name in each]
            mean = torch.stack(values).double().mean(0).float()
            self.buffers[name] = values[0].clone() if name.endswith("copied") else mean.to(values[0].dtype)


def replayed(
    run,
    momentum=0.0,
    buffers=True,
    frozen=lambda record: (),
    buffer="",
    dtype=torch.float32,
    optimizer="torch",
    counts_batches=False,
):
    """Returns the run's model, and checks each `common` model and each copied buffer that a worker has recorded on the
    way.

    frozen: the names of the parameters that a batch does not train. counts_batches: whether the script has
        `laconic.steps`.
    """
    replay = Replay(run, buffers, momentum, buffer, dtype, optimizer)
    for number, round in enumerate(run.rounds):
        for rank, records in round.items():
            replay.play(number, rank, records, frozen, counts_batches)
        replay.combine(number, [replay.workers[rank] for rank in round])
    return replay.common()
