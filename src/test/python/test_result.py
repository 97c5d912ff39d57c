"""Tests that every machine of `laconic join` writes the result: the model file, and a trainer's last saves."""

from textwrap import dedent

import pytest
import torch
from dealer import SiteDealer
from test_site_trainer import SCRIPT as SITES
from test_trainers import HUGGING_FACE, lightning, lists

from laconic import tensorfile

LOOP = """
    model = toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    with laconic.sync(model, optimizer) as run:
        for rows in run.shard(DataLoader(range(32), 2)):
            optimizer.zero_grad()
            toy.loss(model, rows).backward()
            optimizer.step()
    toy.record(final=model.state_dict())
"""

COUNTED = """
    class Trainer(Trainer):
        def _save(self, folder, **named):
            if "checkpoint" not in folder:
                toy.record(saved=folder)
            super()._save(folder, **named)
        def push_to_hub(self, **_):
            self.save_model("pushed", _internal_call=True)
            toy.record(pushes=self.is_world_process_zero())
"""


def trainer(last_lines, text=HUGGING_FACE):
    first, rest = dedent(text).strip().split("\n", 1)
    return "\n".join([first, dedent(COUNTED), rest, dedent(last_lines)])


def weights(path):
    return lists(tensorfile.read(path))


def assert_all_have_the_model_file(run):
    copies = [(run.folder / f"machine-{rank}/model.safetensors").read_bytes() for rank in range(2)]
    assert copies == [(run.folder / "model.safetensors").read_bytes()] * 2 and run.codes == {0: 0, 1: 0}


@pytest.mark.parametrize("pace", ["", ', pace="own"'], ids=["equal steps", "own pace"])
def test_each_machine_has_the_best_model_and_only_one_has_checkpoints_or_pushes(new_run, pace):
    text = HUGGING_FACE.replace("list(range(4))))", f"list(range(4))){pace})")
    last = "arguments.push_to_hub = True\ntrainer.save_model(f'machine-{toy.rank()}/final')"
    run = new_run(trainer(last, text), delay=-bool(pace)).start().train().finish_on_machines()
    assert_all_have_the_model_file(run)
    assert [weights(run.folder / f"machine-{rank}/final/model.safetensors") for rank in range(2)] == [
        lists(run.model)
    ] * 2
    assert run.values("saved") == [["machine-0/final", "pushed"], ["machine-1/final"]]
    assert run.values("pushes") == [[True], [False]] and not run.warnings
    assert [any((run.folder / f"out-{rank}").glob("checkpoint-*/*")) for rank in range(2)] == [True, False]


def test_workers_with_one_folder_make_each_save_once_and_all_can_read_it(new_run):
    last = """
        for folder in "first", "second":
            trainer.save_model(folder)
            toy.record(read=len(laconic.tensorfile.read(f"{folder}/model.safetensors")))
        if trainer.is_world_process_zero():
            trainer.save_model("second")
    """
    run = new_run(trainer(last)).start().train()
    (run.folder / "first").mkdir()
    (run.folder / "first/.laconic-saved").write_text("run-1 9 1000.0\n")  # of the same run, before a correction
    run.finish_on_machines()
    saves = [folder for of_worker in run.values("saved") for folder in of_worker]
    assert sorted(saves) == ["first", "second", "second"]
    assert run.values("read") == [[len(run.model)] * 2] * 2 and run.codes == {0: 0, 1: 0}


def test_a_machine_that_cannot_write_its_copies_says_so_and_ends_well(new_run):
    run = new_run(trainer("for folder in 'file/final', 'final': trainer.save_model(f'machine-{toy.rank()}/{folder}')"))
    for blocked in "model.safetensors/other", "final/model.safetensors/other":
        (run.folder / "machine-1" / blocked).mkdir(parents=True)
    (run.folder / "machine-1/file").touch()
    run.start().train().finish_on_machines()
    assert run.codes == {0: 0, 1: 0} and len(run.warnings) == 3
    for warning, path in zip(run.warnings, ["model.safetensors: Is a directory", "file/final: Not a", "final: "]):
        assert warning.startswith("Worker 1 cannot write its copy of the result to ") and f"-1/{path}" in warning
    assert weights(run.folder / "machine-0/final/model.safetensors") == lists(run.model)


def test_the_runs_own_save_still_fails_its_script(new_run):
    run = new_run(trainer("trainer.save_model(f'machine-{toy.rank()}/final')"))
    (run.folder / "machine-0/final/model.safetensors/other").mkdir(parents=True)
    assert run.start().train().finish_on_machines().codes == {0: 1, 1: 0}


def test_a_sites_folder_has_its_local_tensors_and_no_model_file_has_any(new_run):
    run = new_run(trainer("trainer.save_model(f'machine-{toy.rank()}/final')", SITES), delay=-1, dealer=SiteDealer())
    run.dealer.accumulation = 2
    run.start().train().finish_on_machines()
    assert_all_have_the_model_file(run)
    assert run.model.keys() == {"layers.0.weight", "layers.0.bias"}
    north, south = (weights(run.folder / f"machine-{site}/final/model.safetensors") for site in range(2))
    assert [[north], [south]] == run.values("final") and north["layers.1.bias"] != south["layers.1.bias"]


def test_lightning_saves_on_each_machine_after_its_fit(new_run):
    save = "trainer.save_checkpoint(f'machine-{toy.rank()}/final.ckpt')\ntrainer.validate("
    run = new_run(lightning().replace("trainer.validate(", save)).start().train().finish_on_machines()
    assert_all_have_the_model_file(run)
    for rank in range(2):
        saved = torch.load(run.folder / f"machine-{rank}/final.ckpt", weights_only=False)
        assert lists(saved["state_dict"]) == lists(run.model)
    assert not any((run.folder / "out-1").rglob("*.ckpt"))


def test_one_process_of_a_group_may_save_alone(new_run):
    last = "if trainer.args.process_index == 0: trainer.save_model(f'machine-{os.environ[\"LACONIC_RANK\"]}/final')"
    run = new_run(trainer(last), processes=2, forks_followers=True).start().train().finish_on_machines()
    assert_all_have_the_model_file(run)
    assert weights(run.folder / "machine-1/final/model.safetensors") == lists(run.model)


@pytest.mark.parametrize("delay", [0, 1])
def test_an_optional_export_changes_no_step_even_if_it_fails(new_run, finished, delay):
    run = new_run(LOOP, delay=delay).start().train(2)
    run.request("export", 0, path=str(run.folder / "fetched"), optional=True)
    run.train(2).request("export", 1, path=str(run.folder / "no folder/fetched"), optional=True)
    run.train().finish_on_machines()
    assert_all_have_the_model_file(run)
    assert weights(run.folder / "fetched") != lists(run.model) == lists(finished(LOOP, delay=delay).model)
