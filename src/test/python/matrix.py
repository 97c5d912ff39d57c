"""Generates training scripts with a fixed seed, from all the choices of `CHOICES`."""

from __future__ import annotations

import random
from textwrap import indent
from typing import NamedTuple

EPOCHS = 4
STEPS = 14
"""Of a loop without epochs."""

LOADERS = {
    "shuffle": "DataLoader(data, 4, shuffle=True)",
    "sequential": "DataLoader(data, 4)",
    "drop_last": "DataLoader(data, 4, shuffle=True, drop_last=True)",
    "batch_sampler": "DataLoader(data, batch_sampler=BatchSampler(SubsetRandomSampler(range(5, n)), 3, False))",
    "subset": "DataLoader(data, 4, sampler=SubsetRandomSampler(range(3, n)))",
    "weighted": "DataLoader(data, 4, sampler=WeightedRandomSampler([0.0] * 6 + [1.0] * (n - 6), n - 6, False))",
    "own_generator": "DataLoader(data, 4, shuffle=True, generator=torch.Generator().manual_seed(3))",
    "collate": "DataLoader(data, 4, shuffle=True, collate_fn=lambda rows: torch.stack([row for row, _ in rows]) + 2)",
    "subclass": "toy.Reversing(data, 4, shuffle=True)",
    "wrapper": "toy.OnDevice(DataLoader(data, 4, shuffle=True))",
    "persistent": "DataLoader(data, 4, shuffle=True, persistent_workers=True, **toy.loader_process())",
    "iterable": "DataLoader(toy.Stream(range(n)), 4)",
    "list": "list(torch.arange(n).split(4))",
    "range": "range(0, n, 4)",
    "generator_function": "toy.generated(n)",
    "shuffled_tensor": "torch.randperm(n).split(4)",
}
MADE_IN_EPOCH = "generator_function", "shuffled_tensor"
UNSHUFFLED = "sequential", "iterable", "list", "range"
SPLITTABLE = "shuffle", "sequential", "drop_last", "own_generator", "persistent"
"""Loaders whose rows a split by position or by label can choose."""

ENDINGS = {
    "end": "",
    "stop": "",
    "hang_up": "",
    "break": "break",
    "exit": "sys.exit(3)",
    "error": "raise ValueError('bad row')",
}

CHOICES = {
    "interface": ["sync", "steps"],
    "shape": ["epochs", "average", "no_epochs", "accumulation", "two_models", "made_once", "nested"],
    "schedule": ["step", "epoch", "step_inside", "epoch_inside"],
    "loader": list(LOADERS),
    "split": ["shuffled", "shuffled", "contiguous", "by-label", "own"],
    "rows": [37, 48, 49],
    "workers": [2, 2, 3],
    "ending": ["end", *ENDINGS],
    "fault": ["none", "resume", "restart", "return", "return_saved", "missed"],
    "device": ["cpu", "cuda", "cuda"],
    "type": ["float32", "bfloat16"],
    "delay": [0, 0, 1, 2],
    "fragments": [0, 0, 3],
    "processes": [1, 1, 2],
    "buffer": ["batch_norm", "codebook", "mask", "ema_in_list", "ema_in_state"],
    "optimizer": ["torch", "torch", "master", "second_point"],
}


class Case(NamedTuple):
    interface: str
    shape: str
    schedule: str
    loader: str
    split: str
    rows: int
    workers: int
    ending: str
    fault: str
    device: str
    type: str
    delay: int
    fragments: int
    processes: int
    buffer: str
    optimizer: str
    seed: int

    def __str__(self):
        return "-".join(map(str, self))

    @property
    def has_loader(self):
        return (self.interface, self.shape) != ("sync", "no_epochs")

    @property
    def averages(self):
        """Whether an epoch ends with the common model."""
        return self.shape != "no_epochs" and (self.interface == "steps" or self.shape in ("average", "two_models"))

    @property
    def has_ema(self):
        return self.buffer.startswith("ema")

    @property
    def local_steps(self):
        return 2 if self.shape == "accumulation" else 3

    @property
    def momentum(self):
        """The reference does not know whose moments a worker has after its absence."""
        return 0.9 if self.fault in ("none", "resume", "restart") else 0.0


def cases(count, seed=1):
    """Each value of each choice occurs about equally often."""
    draw = random.Random(seed)
    columns = [draw.sample((values * count)[:count], count) for values in CHOICES.values()]
    return [_possible(Case(*values, seed=number)) for number, values in enumerate(zip(*columns))]


def _possible(case):
    if case.delay and case.ending in ("break", "exit", "error") and case.fault not in ("none", "resume", "restart"):
        case = case._replace(ending="end")  # The victim may leave out the step at which the script ends.
    if case.processes > 1:
        case = case._replace(
            interface="sync", split="shuffled", workers=2, shape=case.shape.replace("two_models", "average")
        )
    if case.shape == "two_models" and case.has_ema:
        case = case._replace(buffer="codebook")
    if case.loader not in SPLITTABLE and case.split in ("contiguous", "by-label"):
        case = case._replace(split="shuffled")
    if case.loader in MADE_IN_EPOCH and case.shape in ("made_once", "no_epochs"):
        case = case._replace(shape="epochs")
    if case.shape == "no_epochs":
        case = case._replace(schedule=case.schedule.replace("epoch", "step"))
    if case[:2] == ("steps", "no_epochs") and case.ending == "end":
        case = case._replace(ending="stop")
    if case.interface == "steps":
        case = case._replace(schedule=case.schedule.replace("_inside", ""))
    return case


def script(case):
    two, sync = case.shape == "two_models", case.interface == "sync"
    parts = "model" if two else "[model]"
    schedules = "schedules = [torch.optim.lr_scheduler.ExponentialLR(each, 0.9) for each in optimizers]"
    head = [
        f"n = {case.rows}",
        "torch.distributed.init_process_group('gloo')" if case.processes > 1 else "",
        f"gpus = gpu.install({case.processes} * toy.rank() + toy.process())" if case.device == "cuda" else "",
        f"data, model = toy.numbered(n), toy.network('{case.buffer}').to('{case.device}', torch.{case.type})",
        f"net, ema = model, {'toy.ema_of(model)' if case.has_ema else None}",
        "model = nn.parallel.DistributedDataParallel(net)" if case.processes > 1 else "",
        (
            f"optimizers = [toy.OPTIMIZERS['{case.optimizer}'](part.parameters(), 0.1, "
            f"{case.momentum}) for part in {parts}]"
        ),
        f"tally = {{'batches': torch.zeros(1, device='{case.device}')}}",
        "state = {'tally': tally, 'ema': ema}" if case.buffer == "ema_in_state" else "state = {'tally': tally}",
        "" if case.loader in MADE_IN_EPOCH or not case.has_loader else f"loader = {LOADERS[case.loader]}",
        "evaluate = lambda: {'loss': toy.loss(model, torch.randint(n, (8,)))}",
    ]
    models = "list(model)" if two else "{'net': model, 'ema': ema}" if case.buffer == "ema_in_list" else "model"
    loader = LOADERS[case.loader] if case.loader in MADE_IN_EPOCH else "loader"
    batches = f"run.shard({loader})" if sync else f"laconic.steps({models}, {loader}, evaluate=evaluate, state=state)"
    body = _loop(case, batches)
    (body if "inside" in case.schedule else head).insert(0 if "inside" in case.schedule else len(head), schedules)
    if sync:
        body = _block(f"with laconic.sync({models}, optimizers, evaluate=evaluate, state=state) as run:", *body)
    if case.shape == "nested" or case.shape == "no_epochs" and case.seed % 2:
        body = _block(
            "def main():", *_block("try:", *_block("with torch.enable_grad():", *body)), "except KeyError:", "    pass"
        )
        body.append("main()")
    used = "toy.record(gpus=sorted(gpus.used))" if case.device == "cuda" else ""
    return "\n".join(filter(None, [*head, *body, used, "toy.record(final=toy.state(net, ema), tally=tally)\n"]))


def _loop(case, batches):
    advance = "for schedule in schedules: schedule.step()"
    last = f"schedules[0].last_epoch == {STEPS - 1}" if case.shape == "no_epochs" else f"epoch == {EPOCHS - 1}"
    step = [
        "toy.step(*optimizers)",
        advance if case.schedule.startswith("step") else "",
        f"if {last}: {ENDINGS[case.ending]}" if ENDINGS[case.ending] else "",
    ]
    begin = [
        f"tally['batches'] += torch.ones(1, device='{case.device}')",
        "toy.follow(ema, model)" if case.has_ema else "",
    ]
    if not case.has_loader:
        return _block(
            f"for _ in range(run.step, {STEPS}):",
            *begin,
            "toy.backward(model, optimizers[0], torch.randint(n, (4,)))",
            *step,
        )
    if case.shape == "no_epochs":
        return _block(f"for batch in {batches}:", *begin, "toy.backward(model, optimizers[0], batch)", *step)
    steps = "i % 2 == 1" if case.shape == "accumulation" else "True"
    return [
        f"batches = {batches}" if case.shape == "made_once" else "",
        *_block(
            f"for epoch in {'run.epochs' if case.interface == 'sync' else 'range'}({EPOCHS}):",
            "model.zero_grad()",
            "i = None",
            *_block(
                f"for i, batch in enumerate({'batches' if case.shape == 'made_once' else batches}):",
                *begin,
                f"toy.backward(model, optimizers[0], batch, epoch, {steps})",
                *_block(f"if {steps}:", *step),
            ),
            "run.average()" if case.averages and case.interface == "sync" else "",
            "if i is not None: toy.record(common=toy.state(net, ema))" if case.averages else "",
            advance if case.schedule.startswith("epoch") else "",
        ),
    ]


def _block(header, *lines):
    return [header, *(indent(line, "    ") for line in lines if line)]
