"""Tests of Accelerate scripts. The expected numbers are those of the same script with one process for each worker."""

import json
import os
import subprocess
import sys
from textwrap import dedent, indent

import pytest
from dealer import Rota
from forks import COLD, PACKAGE, TIMEOUT
from safetensors.numpy import load_file
from standin import IMPORTS

HEAD = """
import json
from accelerate import Accelerator
accelerator = laconic.prepare(Accelerator(cpu=True, gradient_accumulation_steps=2))
def record(**fields):
    with open(f"process-{accelerator.process_index}", "a") as file:
        print(json.dumps(fields, default=lambda tensor: tensor.tolist()), file=file)
torch.manual_seed(1)
model = nn.Linear(4, 3)
optimizer = torch.optim.SGD(model.parameters(), 0.1)
loader, test = DataLoader(range(54), 3, shuffle=SHUFFLE), DataLoader(range(23), 4)
total = 2 * len(loader) // 2
schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / (2 * total))
model, optimizer, loader, test, schedule = accelerator.prepare(model, optimizer, loader, test, schedule)
"""

EVALUATION = """
with torch.no_grad():
    for rows in test:
        outputs = accelerator.gather_for_metrics({"rows": rows, "outputs": model(toy.INPUTS[rows]).flatten(1)[:, 0]})
        record(
            **outputs,
            names=accelerator.gather_for_metrics([f"row {row}" for row in rows]),
            all=accelerator.gather(rows),
        )
rank = torch.tensor(float(accelerator.process_index))
padded = accelerator.pad_across_processes(torch.ones(accelerator.process_index + 1), pad_index=7)
record(sum=accelerator.reduce(rank), mean=accelerator.reduce(rank, "mean"), padded=padded)
"""


def script(before="", step="", epoch="", after="", shuffle=False):
    loop = """
        for epoch in range(2):
            for rows in loader:
                with accelerator.accumulate(model):
                    loss = toy.loss(model, rows)
                    accelerator.backward(loss)
                    record(trained=rows, lr=schedule.get_last_lr(), sync=accelerator.sync_gradients)
                    optimizer.step()
                    schedule.step()
                    optimizer.zero_grad()
    """
    parts = [HEAD.replace("SHUFFLE", str(shuffle)), dedent(before), dedent(loop), indent(dedent(step), " " * 8)]
    return "\n".join(
        [
            *parts,
            indent(dedent(epoch), " " * 4),
            dedent(after),
            "record(final=accelerator.unwrap_model(model).state_dict())\n",
        ]
    )


def records(folder, field=None):
    found = [list(map(json.loads, file.read_text().splitlines())) for file in sorted(folder.glob("process-*"))]
    return [[each[field] for each in process if field in each] for process in found] if field else found


def test_the_logged_numbers_arrive_and_the_epochs_are_compared(new_run):
    text = script(epoch="accelerator.log({'score': epoch, 'text': 'a'})", after="accelerator.wait_for_everyone()")
    run = new_run(text).start().train(folder="").finish_and_drain()
    assert {name: [each[1] for each in entries] for name, entries in run.logged[0].items()} == {"score": [0, 1]}
    text = text.replace("range(2)", "range(2 + rank)").replace("import json", "rank = toy.rank()\nimport json")
    run = new_run(text).start().train(folder="").finish()
    assert not run.rounds and "worker 0 plans 2 epochs, but worker 1 plans 3 epochs" in run.errors[1]["error"]


def flat(value):
    if isinstance(value, dict):
        value = list(value.items())
    return [leaf for each in value for leaf in flat(each)] if isinstance(value, (list, tuple)) else [value]


@pytest.mark.slow
@pytest.mark.parametrize(("workers", "processes"), [(2, 1), (2, 2)])
def test_a_script_computes_what_it_does_under_torchrun(finished, tmp_path, workers, processes):
    """With plain SGD and an exchange after each step the models are equal, too."""
    counts = "record(counts=[len(loader), len(test), accelerator.num_processes, accelerator.is_main_process])"
    text = script(
        f"with accelerator.main_process_first(): {counts}", epoch=EVALUATION, after="accelerator.wait_for_everyone()"
    )
    run = finished(f"{COLD}\n{text}", workers=workers, processes=processes, forks_followers=True, local_steps=1)
    (tmp_path / "train.py").write_text(IMPORTS + text)
    torchrun = [
        sys.executable,
        "-m",
        "torch.distributed.run",
        "--standalone",
        "--local-addr=127.0.0.1",
        f"--nproc-per-node={workers * processes}",
    ]
    variables = {**os.environ, "PYTHONPATH": os.pathsep.join([PACKAGE, os.path.dirname(__file__)])}
    subprocess.run([*torchrun, "train.py"], cwd=tmp_path, env=variables, check=True, timeout=2 * TIMEOUT)

    assert not run.errors and not run.warnings and len(records(tmp_path)) == workers * processes
    assert flat(records(run.folder)) == pytest.approx(flat(records(tmp_path)), abs=1e-5)
    assert records(run.folder, "final") == [[{name: array.tolist() for name, array in run.model.items()}]] * (
        workers * processes
    )


def test_each_epoch_has_each_row_once_and_checkpoints_have_the_common_model(finished):
    save = """
        steps += accelerator.sync_gradients
        if accelerator.sync_gradients and steps in (2, 8):
            accelerator.save_state(f"{toy.rank()}-step-{steps}")
            record(saved=model.state_dict())
        if steps == 9: break
    """
    before = "steps = 0; torch.manual_seed(accelerator.process_index)"
    run = finished(script(before, save, after="accelerator.end_training()", shuffle=True), local_steps=4)
    first, second = records(run.folder, "trained")
    assert sorted(flat([first[:9], second[:9]])) == list(range(54)) and first[:8] != first[9:]
    first, second = records(run.folder, "saved")
    assert first == second and first[1] == {
        name: array.tolist() for name, array in load_file(run.folder / "0-step-8/model.safetensors").items()
    }
    assert not (run.folder / "1-step-8/model.safetensors").exists()
    assert records(run.folder, "final") == [[{name: array.tolist() for name, array in run.model.items()}]] * 2
    assert run.understood[0].startswith(
        "2 workers; 9 batches of 3 in each epoch; 2 of 2 tensors are exchanged, after every 4 steps of SGD"
    )
    assert "the optimizer steps in prepared loader 1 of 2" in run.understood[0]


def test_after_break_the_model_and_its_ema_are_common(finished):
    before = """
        import copy
        ema = copy.deepcopy(model).requires_grad_(False)
        if accelerator.is_main_process: next(iter(loader))
    """
    step = """
        ema.bias.lerp_(model.bias.detach(), 0.5)
        if epoch == 1 and accelerator.sync_gradients: break
    """
    run = finished(script(before, step, after="record(seen=[model.bias, ema.bias])", shuffle=True), local_steps=4)
    first, second = records(run.folder, "trained")
    assert sorted(flat([first[:9], second[:9]])) == list(range(54))
    first, second = records(run.folder, "seen")
    assert first == second and first[0][0] == run.model["bias"].tolist() != first[0][1]


@pytest.mark.parametrize("head", ["for rows in itertools.islice(loader, 6):", "for _, rows in zip(range(6), loader):"])
def test_after_a_shortened_pass_the_model_is_common(finished, head):
    run = finished(
        script("import itertools", epoch="record(seen=model.bias)").replace("for rows in loader:", head), local_steps=4
    )
    first, second = records(run.folder, "seen")
    assert first == second and first[1] == run.model["bias"].tolist()


def test_a_split_applies_to_the_training_and_the_evaluation_has_all_rows(finished):
    run = finished(script(step="record(loss=accelerator.gather(loss.repeat(3)))", epoch=EVALUATION), split="contiguous")
    assert [sorted(set(flat(each))) for each in records(run.folder, "trained")] == [
        list(range(27)),
        list(range(27, 54)),
    ]
    assert [flat(each) for each in records(run.folder, "rows")] == [2 * list(range(23))] * 2
    assert [each[:9] for each in records(run.folder, "sync")] == [[False, True] * 4 + [True]] * 2
    assert len(run.rounds) == 6 and "repeats a worker's own values" in run.warnings[0]


def test_a_stream_is_shared_and_its_last_batch_ends_an_accumulation(finished):
    run = finished(
        script()
        .replace("DataLoader(range(54), 3, shuffle=False)", "DataLoader(Stream(), 3)")
        .replace("2 * len(loader) // 2", "18")
        .replace(
            "torch.manual_seed(1)",
            "Stream = type('Stream', (IterableDataset,), {'__iter__': lambda _: iter(range(54))})",
        )
    )
    assert [flat(each[:2]) for each in records(run.folder, "trained")] == [[0, 1, 2, 6, 7, 8], [3, 4, 5, 9, 10, 11]]
    assert records(run.folder, "sync") == [2 * ([False, True] * 4 + [True])] * 2


def test_after_the_run_has_stopped_each_worker_evaluates_the_runs_model_on_all_rows(finished):
    run = finished(script(epoch=EVALUATION), rounds=1)
    assert (
        run.codes == {0: 0, 1: 0} and [flat(each) for each in records(run.folder, "rows")] == [2 * list(range(23))] * 2
    )
    assert records(run.folder, "final") == [[{name: array.tolist() for name, array in run.model.items()}]] * 2


@pytest.mark.parametrize(
    ("parts", "refusal"),
    [
        ({"before": "accelerator.load_state('step-4')"}, "resumes with accelerator.load_state"),
        (
            {"step": "if accelerator.is_main_process: accelerator.save_state('out')"},
            "only the main process reaches save_state",
        ),
        (
            {"step": "assert toy.rank() or epoch == 0 or not accelerator.sync_gradients, 'of the script'"},
            "of the script",
        ),
        ({"step": "if toy.rank() == 0: accelerator.save_state('out')"}, "make the same calls of the accelerator"),
        (
            {"before": "model.register_forward_hook(lambda *hook: accelerator.gather(hook[2]).sum() * 0 + hook[2])"},
            "several numbers",
        ),
    ],
)
def test_what_cannot_be_right_is_refused(new_run, parts, refusal):
    run = new_run(script(**parts)).start().train()
    assert refusal in run.errors[0]["error"]


@pytest.mark.parametrize(
    ("before", "first", "loader", "warnings"),
    [
        ("", "", "DataLoader(range(4))", 2),
        ("", "", "test", 0),
        ("", "accelerator.wait_for_everyone()", "DataLoader(range(4))", 0),
        ("model.eval()", "", "DataLoader(range(4))", 0),
    ],
    ids=["unprepared", "prepared", "after a meeting", "trained in eval mode"],
)
def test_an_evaluation_of_a_workers_own_model_is_one_warning(finished, before, first, loader, warnings):
    step = f"""
        mode = model.training
        model.eval()
        {first}
        for rows in {loader}: model(toy.INPUTS[rows])
        model.train(mode)
    """
    run = finished(script(before, step))
    assert [each.partition(",")[0] for each in run.warnings] == [
        "The script evaluates a worker's own model"
    ] * warnings and not run.errors


@pytest.mark.parametrize(("figures", "warned"), [("1, nan", {"Worker 1"}), ("nan, nan", set()), ("1, 2", set())])
def test_one_workers_nan_reaches_the_script_as_under_accelerate_launch_with_a_warning(finished, figures, warned):
    own = f"torch.tensor(float('{figures}'.split(',')[accelerator.process_index]))"
    run = finished(script(epoch=f"record(is_nan=accelerator.reduce({own}, 'mean').isnan())"))
    assert records(run.folder, "is_nan") == [["nan" in figures] * 2] * 2
    assert {each.partition(" gave the accelerator's reduce")[0] for each in run.warnings} == warned


def test_a_restarted_worker_is_refused(new_run):
    run = new_run(script()).start().train(2).resume().train()
    assert "cannot restore the counters" in run.errors[0]["error"]


def test_the_others_go_on_when_a_worker_departs(new_run):
    run = new_run(script(epoch=EVALUATION), workers=3, local_steps=1).start().train(1)
    assert run.train(3, departing=[2]).departed == {2} and run.workers.pop(2).end() == 0
    assert run.train().finish().codes == {0: 0, 1: 0} and not run.errors
    first, second, _ = records(run.folder, "all")
    assert first == second and first[0] == first[2] == [0, 1, 2, 3, 4, 5, 6, 7, 0, 1, 2, 3]
    assert [len(each) for each in records(run.folder, "trained")[:2]] == [12, 12]
    assert {each.partition(",")[0] for each in run.warnings} == {"Worker 2 is gone"}


def test_a_worker_whose_script_ends_before_a_meeting_is_refused(new_run):
    run = new_run(script(after="if toy.rank() == 0: accelerator.wait_for_everyone()")).start().train()
    assert "worker 1 is at its end" in run.errors[0]["error"]


def test_an_absent_worker_is_refused_before_the_first_step(new_run):
    run = new_run(script()).start(0).train()
    assert "worker 1 is absent" in run.errors[0]["error"] and not run.rounds


OLD_RECIPE = """
    from accelerate import Accelerator
    accelerator, model = Accelerator(cpu=True), toy.network()
    optimizer, loader = accelerator.prepare(torch.optim.SGD(model.parameters(), 1), DataLoader(range(32), 4))
    def linear(steps):
        return accelerator.prepare(torch.optim.lr_scheduler.LinearLR(optimizer.optimizer, 1, 0, steps))
    of_loader, of_epochs = linear(2 * len(loader)), linear(2)
    with laconic.sync(model, optimizer) as run:
        of_share = linear(2 * len(run.shard(loader)))
        for epoch in run.epochs(2):
            for rows in run.shard(loader):
                toy.train(model, optimizer, [rows])
                of_loader.step(), of_share.step()
            of_epochs.step()
    toy.record(ends=[each.scheduler.last_epoch for each in (of_loader, of_share, of_epochs)])
"""


def test_with_sync_each_prepared_schedule_reaches_its_end(finished):
    assert finished(OLD_RECIPE).values("ends") == [[[16, 8, 2]]] * 2


def test_with_sync_a_schedule_of_unclear_length_is_refused(new_run):
    run = new_run(OLD_RECIPE.replace("2 * len(loader)", "8 * accelerator.num_processes")).start().train()
    assert "length is unclear" in run.errors[0]["error"]


OWN_PACE = """
    from accelerate import Accelerator
    accelerator, model = Accelerator(gradient_accumulation_steps=2, cpu=True), toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    schedule = torch.optim.lr_scheduler.OneCycleLR(optimizer, 0.1, 63)
    model, optimizer, loader, schedule = accelerator.prepare(model, optimizer, DataLoader(range(42)), schedule)
    with laconic.sync(model, optimizer, pace="own") as run:
        for epoch in run.epochs(3):
            for rows in run.shard(loader):
                with accelerator.accumulate(model):
                    accelerator.backward(toy.loss(model, rows))
                    toy.record(place=[42 * epoch + int(rows), schedule.scheduler.last_epoch])
                    optimizer.step()
                    schedule.step()
                    optimizer.zero_grad()
    toy.record(end=[run.step, schedule.scheduler.last_epoch])
"""


def test_an_accumulating_loop_in_sync_has_its_own_pace(new_run):
    run = new_run(OWN_PACE, delay=-1)
    run.dealer = Rota([3, 1])
    places = run.start().train().finish().values("place")
    assert sorted(place for own in places for place, _ in own) == [*range(126)] and not run.warnings
    assert (
        all(abs(count - place // 2) <= 1 for own in places for place, count in own[2:])
        and run.values("end") == [[[63, 63]]] * 2
    )
