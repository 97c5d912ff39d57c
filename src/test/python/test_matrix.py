"""Runs generated training scripts, and compares their batches and models with those of plain PyTorch.

MATRIX_CASES and MATRIX_SEED in the environment draw other cases. A quarter of the usual ones run without ALL_SEEDS=1.
"""

import json
import os
import random
import re
from collections import Counter
from itertools import chain, groupby

import numpy as np
import pytest
from nets import torch

# isort: split
import matrix
import toy
from plain import assert_close, replayed

CASES = matrix.cases(int(os.environ.get("MATRIX_CASES", "32")), int(os.environ.get("MATRIX_SEED", "1")))
if os.environ.get("ALL_SEEDS") != "1" and "MATRIX_CASES" not in os.environ:
    CASES = CASES[::4]

FOUND = [
    # rounding errors in a checkpoint
    "sync average step shuffle shuffled 49 2 end resume cpu bfloat16 2 3 1 batch_norm torch 0",
    # an EMA at a meeting
    "steps made_once step iterable shuffled 48 2 break restart cuda float32 0 0 1 ema_in_state torch 17",
    # a follower's generators
    "sync epochs step shuffle shuffled 49 2 end resume cuda float32 0 0 2 codebook master 65",
    "sync average step shuffle shuffled 24 2 end return cpu float32 0 0 1 batch_norm torch 15",  # an epoch of one round
]
"""Cases of other seeds that have shown a fault."""

CASES += [matrix.Case(*(int(each) if each.isdigit() else each for each in case.split())) for case in FOUND]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_a_script_trains_as_plain_local_sgd_would(case, new_run):
    def started():
        settings = {
            name: getattr(case, name) for name in ("workers", "local_steps", "split", "delay", "fragments", "processes")
        }
        return new_run(matrix.script(case), forks_followers=True, **settings).start()

    whole = ended(case, started())
    assert bool(whole.errors) == (case.ending == "error")
    check_rows(case, whole)
    check_rounds(case, whole)
    check_learning_rates(case, whole)
    check_ending(case, whole, reference(case, whole))
    expected = ("same update", "repeats its own part")
    assert [each for each in whole.warnings if not any(part in each for part in expected)] == []
    if case.fault == "none":
        return
    run, victim = started(), case.seed % case.workers
    disturb(case, run, victim, random.Random(case.seed).randint(1, max(1, len(whole.rounds) // 2 - 1)))
    ended(case, run)
    if case.fault == "restart" and run.merges:  # The new process begins at the common model.
        assert all(run.values(field) == whole.values(field) for field in ("rows", "noise", "lr", "tally"))
        check_ending(case, run, reference(case, run, buffers=False), buffers=False)
    elif case.fault in ("resume", "restart"):
        for field in "rows", "noise", "lr", "followers", "tally", "final":
            assert run.values(field) == whole.values(field)
        assert all(np.array_equal(run.model[name], whole.model[name]) for name in whole.model)
        assert run.codes == whole.codes and set(run.warnings) <= set(whole.warnings)
    else:
        check_clock(case, run, whole, victim)
        check_ending(
            case, run, reference(case, run, buffers=False) if case.optimizer == "torch" else None, buffers=False
        )


def reference(case, run, buffers=True):
    kinds = {"buffer": case.buffer, "dtype": getattr(torch, case.type), "optimizer": case.optimizer}
    return replayed(run, case.momentum, buffers, counts_batches=case.interface == "steps", **kinds)


def of_processes(case, run, field):
    """For each process of all workers, a field of each batch."""
    batches = [[[each, *each["followers"]] for each in run.records(rank, "rows")] for rank in range(case.workers)]
    return [[group[process][field] for group in own] for own in batches for process in range(case.processes)]


def last_records(case, run, field):
    """For each process of all workers, the values of a field that the script records behind its training."""
    for rank, values in enumerate(run.values(field)):
        yield values
        if case.processes > 1:
            records = map(json.loads, (run.folder / f"follower-{rank}").read_text().splitlines())
            yield [each[field] for each in records if field in each]


def ended(case, run):
    if case.ending not in ("stop", "hang_up"):
        return run.train().finish()
    run.train(4 + case.seed % 2 * (case.shape != "accumulation") - len(run.rounds))
    if case.ending == "stop":
        return run.finish()
    run.model = run.export()
    return run.disconnect()


def disturb(case, run, victim, round):
    run.train(round).request("look")
    if case.fault == "resume":
        run.resume(lost=1)
    elif case.fault == "missed":
        run.train(2, without=[victim])
    else:
        if case.fault != "return":
            run.request("keep")
        run.kill(victim)
        run.train(case.fault != "restart").start(victim, returning=True)


def alone(case):
    """The batches of one pass over the script's loader."""
    names = {**vars(torch.utils.data), "torch": torch, "toy": toy, "n": case.rows, "data": toy.numbered(case.rows)}
    batches = eval(matrix.LOADERS[case.loader.replace("persistent", "shuffle")], names)
    return [
        list(range(b, b + 4)) if isinstance(b, int) else (b if torch.is_tensor(b) else b[0]).tolist() for b in batches
    ]


def shares(case):
    """The rows of each worker where the split chooses them; else None."""
    if case.split in ("contiguous", "by-label"):
        order = sorted(range(case.rows), key=lambda row: row % 3 if case.split == "by-label" else row)
        return [set(share.tolist()) for share in np.array_split(order, case.workers)]
    return None


def batches_per_pass(case):
    if shares(case):
        most = len(shares(case)[0])
        return most // 4 if case.loader == "drop_last" else -(-most // 4)
    sharers = 1 if case.split == "own" else case.workers
    return case.rows // (4 * sharers) if case.loader == "drop_last" else -(-len(alone(case)) // sharers)


def check_rows(case, run):
    seen, noises = of_processes(case, run, "rows"), of_processes(case, run, "noise")
    case = case._replace(workers=len(seen))
    assert len(set(map(len, seen))) == 1
    assert len({noise for own in noises for noise in own[1:]}) == case.workers * (len(seen[0]) - 1)
    if not case.has_loader:
        assert seen[0][1:] != seen[1][1:] and (case.ending != "end" or len(seen[0]) == matrix.STEPS)
        return
    count, batches = batches_per_pass(case), alone(case)
    if case.shape != "no_epochs":
        assert run.values("epoch")[0] == [at // count for at in range(len(seen[0]))]
        last = {"end": count, "break": 1, "exit": 1}.get(case.ending)
        last = last and max(last, 2 * (case.shape == "accumulation"))
        assert not last or len(seen[0]) == (matrix.EPOCHS - 1) * count + last
    passes = [[own[at : at + count] for own in seen] for at in range(0, len(seen[0]) - count + 1, count)]
    for workers in passes:
        if shares(case):
            for own, share in zip(workers, shares(case)):
                rows = set(chain(*own))
                assert rows <= share and len(rows) == min(len(share), 4 * count) and {*map(len, own[:-1])} == {4}
            continue
        for together in workers if case.split == "own" else [list(dict.fromkeys(map(tuple, chain(*workers))))]:
            kept = batches[: count * case.workers] if case.loader == "drop_last" else batches
            assert Counter(map(len, together)) == Counter(map(len, kept))
            rows = sorted(chain(*together))
            assert len(set(rows)) == len(rows) and (case.loader == "drop_last" or rows == sorted(chain(*batches)))
    assert len(passes) < 2 or (passes[0] == passes[1]) == (case.loader in matrix.UNSHUFFLED)


def check_rounds(case, run):
    """A round has `local.steps` steps, or ends with an epoch that is averaged."""
    batches = [each for each in run.records(0, "rows") if each["round"] < len(run.rounds) or not each["ahead"]]
    counted = [each["epoch"] for each in batches if each["steps"] or case.interface == "steps"]
    expected = []
    for _, steps in groupby(counted, lambda epoch: case.averages and epoch):
        full, rest = divmod(len(list(steps)), case.local_steps)
        expected += [case.local_steps] * full + [rest] * (rest > 0)
    taken = [
        sum("rows" in each and (each["steps"] or case.interface == "steps") for each in own[0]) for own in run.rounds
    ]
    ahead = [
        sum(each.get("ahead", 0) and (each["steps"] or case.interface == "steps") for each in own[0])
        for own in run.rounds
    ]
    begins_anew = [not number or any("common" in each for each in own[0]) for number, own in enumerate(run.rounds)]
    assert ahead == [0 if anew else min(steps, case.delay) for steps, anew in zip(taken, begins_anew)]
    # Rounds without steps complete a turn, or report buffers.
    taken = list(filter(None, taken)) if run.merges else taken
    assert taken == expected or case.ending == "error" and taken == expected[:-1]


def check_learning_rates(case, run):
    for rank in range(case.workers):
        steps = [each for each in run.records(rank, "lr") if each["steps"]]
        times = range(len(steps)) if case.schedule.startswith("step") else [each["epoch"] for each in steps]
        assert [each["lr"] for each in steps] == pytest.approx([0.1 * 0.9**time for time in times])


def check_ending(case, run, expected, buffers=True):
    """expected: None if the reference cannot know the model, as when a worker has copied a peer's copy of the
    weights."""
    model = {name.removeprefix("net."): values for name, values in run.model.items()}
    if case.optimizer != "torch" and (case.ending == "error" or case.delay and case.ending in ("stop", "hang_up")):
        # The file has the buffers that the scripts hold by then, with steps that no round has reported.
        buffers = False
    if expected:
        assert_close(model, {name: each for name, each in expected.items() if in_file(case, name)}, buffers)
    assert run.codes == dict.fromkeys(range(case.workers), {"exit": 3, "error": 1, "hang_up": 1}.get(case.ending, 0))
    assert bool(run.errors) == (case.ending == "error")
    for error in run.errors.values():
        assert error["code"] == 1 and re.match(
            r"(.*process 1 of the worker: )?ValueError: bad row \(train.py, line ", error["error"]
        )
    for process, used in enumerate(last_records(case, run, "gpus")):
        assert used == [[process]] * (case.device == "cuda" and case.ending in ("end", "stop", "break"))
    for finals in last_records(case, run, "final"):
        assert len(finals) == (case.ending in ("end", "stop", "break"))
        for final in finals:
            assert all(np.array_equal(final[name], model[name]) for name in model if "num_batches" not in name)
            assert all(
                final[name] == values for name, values in run.values("final")[0][0].items() if "num_batches" not in name
            )
            if expected:
                assert_close(final, expected, buffers)


def in_file(case, name):
    return case.buffer == "ema_in_list" or not name.startswith("ema.")


def check_clock(case, run, whole, victim):
    """The victim leaves out steps, but takes none that it would not have taken, and none after the others' end."""

    def steps(records):
        return [
            (each["epoch"], round(each["lr"], 9), case.has_loader and each["rows"])
            for each in records
            if "rows" in each
        ]

    assert len(run.rounds) <= len(whole.rounds) + case.fragments
    for rank in range(case.workers):
        remaining = iter(steps(whole.records(rank, "rows")))
        assert all(step in remaining for step in steps(run.records(rank, "rows")))
    if case.fault != "missed" and not run.merges:
        for now, undisturbed in zip(run.rounds, whole.rounds):
            assert all(
                steps(now[rank]) == steps(undisturbed[rank]) for rank in now if rank != victim or steps(now[rank])
            )
        absent = [number for number, now in enumerate(run.rounds) if not steps(now.get(victim, ()))]
        assert 1 <= len(absent) <= 2 and any(f"Worker {victim} has missed" in each for each in run.warnings)
