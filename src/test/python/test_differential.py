"""Runs composed scripts as plain PyTorch and on several workers. SEEDS=1..2000 searches longer."""

import json
import os
from collections import Counter

import pytest
from composed import Case, faults, verdict
from dealer import Rota

RANGES = [
    [*map(int, each.split(".."))] for each in os.environ.get("SEEDS", "1..8,51,61,71,171,252,386,535,879").split(",")
]

IN_STEP = "laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True\n"
"""The loops wait for each answer, so that a stop comes at the same steps on any machine."""


@pytest.fixture(scope="module")
def verdicts(pytestconfig):
    counts = Counter()
    yield counts
    with pytestconfig.pluginmanager.getplugin("capturemanager").global_and_fixture_disabled():
        print("\nverdicts:", dict(counts))


def taken_records(run):
    files = [run.folder / f"places-{rank}" for rank in range(run.count)]
    records = [list(map(json.loads, each.read_text().splitlines())) for each in files]
    for each in files:
        each.unlink()
    return records


@pytest.mark.parametrize("seed", [seed for each in RANGES for seed in range(each[0], each[-1] + 1)])
def test_a_script_trains_as_on_one_gpu_or_hears_why_not(new_run, verdicts, seed):
    case, lives = Case.of(seed), []
    run = new_run(IN_STEP + case.text(), workers=len(case.speeds), delay=-1, fragments=2)
    run.dealer, run.speeds = Rota(case.speeds), case.speeds
    run.start()
    if case.stop:
        run.train(max(1, int(case.stop * sum(case.lengths) / sum(case.speeds) / run.local_steps) - 1)).stop()
        lives.append(taken_records(run))
        run.script.write_text(
            "import laconic\n" + IN_STEP + case.edited().text(batch_size=1 + (case.edit == "batch size"))
        )
        run.start(returning=True)
    run.train().finish()
    lives.append(taken_records(run))
    errors = [each["error"] for each in run.errors.values()]
    found = {"error": errors[0]} if errors else faults(case, lives)
    result = verdict(case, found, run.warnings + errors)
    verdicts[result.partition(":")[0]] += 1
    assert result in ("equal", "refused", "warned"), f"seed {seed}: {result} in {case}"


@pytest.mark.parametrize("may_differ", [False, True])
def test_only_allow_different_admits_another_rate(new_run, may_differ):
    case = next(each for each in map(Case.of, range(2000)) if each.mistake == "other rate" and not each.stop)
    run = new_run(
        IN_STEP + "import os; os.environ['LACONIC_MAY_DIFFER'] = '1'\n" * may_differ + case.text(),
        workers=len(case.speeds),
        delay=-1,
    )
    run.dealer = Rota(case.speeds)
    assert bool(run.start().train().finish().errors) != may_differ
