"""Tests of what a script is told about the GPUs and the disk that its machine has reserved."""

import pytest
from scripts import script

CHART = "os.environ['LACONIC_RESERVED_GPUS'] = '1'\n"
SLURM = "os.environ['SLURM_GPUS_ON_NODE'] = '4'\n"
NO_GPU = "from laconic import _device\n_device.accelerators = list\n"
POD = """
from laconic._checks import reservation
reservation.GPU_FILES = ['train.p[y]']
os.environ['KUBERNETES_SERVICE_HOST'] = 'api'
"""
ON_CPU = "Worker {} trains on the CPU, although its machine has reserved a GPU: "


def test_the_chart_refuses_a_machine_whose_pytorch_finds_no_gpu(new_run):
    answer = new_run(script(CHART + NO_GPU), workers=1).start().errors[0]
    assert answer["refused"] and "has reserved a GPU" in answer["error"] and "PyTorch" in answer["error"]


@pytest.mark.parametrize(
    ("before", "why"),
    [
        (CHART + "gpu.install()", "the script has not moved its model there"),
        (SLURM + NO_GPU, "PyTorch"),
        ("os.environ['SKYPILOT_NUM_GPUS_PER_NODE'] = '1'\n" + NO_GPU, "PyTorch"),
        (POD + NO_GPU, "PyTorch"),
    ],
    ids=["chart", "slurm", "skypilot", "pod"],
)
def test_a_machine_that_leaves_its_gpu_idle_is_named(finished, before, why):
    run = finished(script(before))
    assert run.codes == {0: 0, 1: 0} and len(run.warnings) == 2
    for worker, warning in enumerate(sorted(run.warnings)):
        assert warning.startswith(ON_CPU.format(worker)) and why in warning


def test_a_machine_that_comes_late_is_named(new_run):
    run = new_run(script(f"if os.path.exists('late'): {SLURM}", given="pace='own'", epochs=8)).start().train(2)
    run.kill(1)
    (run.folder / "late").touch()
    run.start(1, returning=True).train().finish()
    assert sum(each.startswith(ON_CPU.format(1)) for each in run.warnings) == 1


@pytest.mark.parametrize(
    "before",
    [
        CHART + "gpu.install()\nmodel.to('cuda')",
        CHART + "gpu.install()\nmodel.register_forward_hook(lambda _, __, y: y.to('cuda').cpu())",
        SLURM + "os.environ['LACONIC_RESERVED_GPUS'] = '0'",
        POD.replace("os.environ[", "os.environ.pop('KUBERNETES_SERVICE_HOST', 0)  # "),
        "os.environ.update(SKYPILOT_NUM_GPUS_PER_NODE='0', SLURM_GPUS_ON_NODE='(null)')",
    ],
    ids=["on the gpu", "offloaded", "meant", "no pod", "none reserved"],
)
def test_a_healthy_run_hears_nothing(finished, before):
    run = finished(script(before), workers=1)
    assert (run.warnings, run.errors) == ([], {})


@pytest.mark.parametrize(
    ("disk", "keeper", "named"), [("1.5M", "2M", []), ("1.3Mi", "1Gi", ["disk"]), ("1Gi", "1.7M", ["keeper.storage"])]
)
def test_too_little_room_for_the_saved_states_is_named(new_run, disk, keeper, named):
    """32 bytes for each of 44 003 parameters."""
    before = f"""
        os.environ.update(LACONIC_RESERVED_DISK="{disk}", LACONIC_RESERVED_KEEPER="{keeper}")
        model = nn.Sequential(nn.Linear(4, 5500), nn.Linear(5500, 3))
        optimizer = torch.optim.Adam(model.parameters())
    """
    run = new_run(script(before, epochs=1), workers=1)
    run.range = 1 << 16
    run.start().train().finish()
    assert [each.partition("the Helm chart's ")[2].split()[0] for each in run.warnings] == named
