"""Tests of how a script starts: as a worker, or alone."""

import os
import subprocess
import sys

import numpy as np
import pytest
from forks import PACKAGE, TIMEOUT
from scripts import script
from standin import IMPORTS


@pytest.mark.parametrize(
    "interface, expected", [("sync", [[None] * 3] * 2), ("steps", [["0", "2", "0"], ["1", "2", "1"]])]
)
def test_only_scripts_with_steps_get_the_variables_of_torchrun(finished, interface, expected):
    seen = "toy.record(seen=[os.environ.get(name) for name in ('RANK', 'WORLD_SIZE', 'LOCAL_RANK')])"
    assert [own[0] for own in finished(script(seen, interface=interface, epochs=1)).values("seen")] == expected


@pytest.mark.parametrize("wrapper", ["runpy.run_path('real.py', run_name='__main__')", "runpy.run_module('real')"])
@pytest.mark.parametrize(("interface", "expected"), [("sync", None), ("steps", "2")])
def test_under_a_wrapper_the_wrapped_script_decides(new_run, wrapper, interface, expected):
    run = new_run(f"import runpy\n{wrapper}")
    seen = "toy.record(seen=os.environ.get('WORLD_SIZE'))"
    (run.folder / "real.py").write_text(IMPORTS + script(seen, interface=interface, epochs=1))
    assert run.start().train().finish().values("seen") == [[expected]] * 2


def test_a_script_does_not_see_the_ranks_of_slurm_or_mpi(tmp_path):
    (tmp_path / "train.py").write_text("import os\nprint(*[name for name in os.environ if os.environ[name] == '77'])")
    given = {
        "LACONIC_SEED": "7",
        "LACONIC_RANK": "0",
        "LACONIC_LOCAL_RANK": "0",
        "LACONIC_WORKERS": "1",
        "PYTHONPATH": PACKAGE,
    }
    launcher = dict.fromkeys(
        ["PMI_SIZE", "OMPI_COMM_WORLD_SIZE", "MV2_COMM_WORLD_SIZE", "SLURM_NTASKS", "SLURM_JOB_ID"], "77"
    )
    command = [sys.executable, "-c", "from laconic.launch import main; main()", str(tmp_path / "train.py")]
    assert (
        subprocess.check_output(command, env={**os.environ, **given, **launcher}, text=True, timeout=TIMEOUT)
        == "SLURM_JOB_ID\n"
    )


def test_a_script_without_a_seed_draws_the_same_in_all_workers(finished):
    draw = "import random, numpy\ntoy.record(drawn=[random.random(), numpy.random.rand(), torch.rand(1)])"
    text = draw + "\n" + script(epochs=1)
    first, second = finished(text).values("drawn")
    other = finished(text, workers=1, seed=8).values("drawn")[0]
    assert first == second and all(a != b for a, b in zip(first[0], other[0]))


def test_torch_is_seeded_when_the_script_imports_it(new_run):
    run = new_run("toy.record(seed=torch.initial_seed())\n" + script(epochs=1), workers=1).start().train().finish()
    run.script.write_text(
        "import sys\nprint('torch' in sys.modules, __name__, sys.argv[1:])\nimport torch\nprint(torch.initial_seed())"
    )
    given = {
        "LACONIC_SEED": "7",
        "LACONIC_RANK": "0",
        "LACONIC_LOCAL_RANK": "0",
        "LACONIC_WORKERS": "1",
        "PYTHONPATH": PACKAGE,
    }
    command = [sys.executable, "-c", "from laconic.launch import main; main()", str(run.script), "--lr", "1"]
    printed = subprocess.check_output(command, env={**os.environ, **given}, text=True, timeout=TIMEOUT)
    assert printed.splitlines() == ["False __main__ ['--lr', '1']", str(run.values("seed")[0][0])]


@pytest.mark.parametrize("interface", ["sync", "steps"])
def test_alone_a_script_is_the_plain_loop(new_run, interface):
    def alone(text):
        run = new_run(text, workers=1)
        assert run.forks.wait(run.forks.start(run.script, run.folder / "output-0", {})) == 0
        return run.disconnect()

    checks = {
        "sync": (
            "run.average()\nassert (run.rank, run.workers, run.step) == (0, 1, "
            "8 * epoch + 8) and run.shard(loader) is loader"
        ),
        "steps": "assert laconic.steps(model, loader, evaluate=dict, state={}) is loader",
    }
    run = alone(script(epoch=f"laconic.log(loss=1)\n{checks[interface]}", interface=interface))
    plain = alone(script(interface="steps").replace("laconic.steps(model, loader, )", "loader"))
    assert "laconic." not in plain.script.read_text() and np.shape(run.values("rows")) == (1, 16, 4)
    assert run.values("rows") == plain.values("rows") and run.values("final") == plain.values("final")
