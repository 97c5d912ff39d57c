"""Tests that the machines of a cluster follow one plan, and that what may differ between them raises no alarm."""

import json
import os
import sys
from textwrap import dedent
from types import SimpleNamespace

import pytest

from laconic._script import libraries, opened_files, planned_range
from laconic._script.settings_file import SettingsFile

HEAD = """
import json
from laconic._script import opened_files
opened_files.watch(f"machine-{toy.rank()}/train.py")  # Each machine has a folder of its own.
with open(f"machine-{toy.rank()}/config.json") as file:
    config = json.load(file)
os.environ.update(config.get("variables", {}))
model = toy.network()
optimizer, loader = torch.optim.SGD(model.parameters(), 0.1), DataLoader(toy.numbered(16), 4)
"""

EPOCHS = """
with laconic.sync(model, optimizer, {given}) as run:
    for epoch in run.epochs(config["length"]):
        toy.train(model, optimizer, run.shard(loader))
"""
STEPS = """
with laconic.sync(model, optimizer, {given}) as run:
    for step in run.steps(config["length"]):
        toy.train(model, optimizer, [torch.arange(4)])
"""
ONE_LINE = """
for epoch in range(config["length"]):
    toy.train(model, optimizer, laconic.steps(model, loader))
"""
OWN_PACE, OWN_DATA = 'pace="own"', 'data="own"'


def configure(run, rank, **config):
    (run.folder / f"machine-{rank}").mkdir(exist_ok=True)
    (run.folder / f"machine-{rank}/config.json").write_text(json.dumps(config, indent=1))


def machines(new_run, loop, *configs, given=""):
    run = new_run(HEAD + dedent(loop).replace("{given}", given), workers=len(configs))
    for rank, config in enumerate(configs):
        configure(run, rank, **config)
    return run


def train(run, rounds=200):
    """Only a cluster names a folder."""
    return run.train(rounds, folder=str(run.folder))


def assert_refused_at_once(run, plans):
    assert not run.rounds and set(run.errors) == {0, 1}
    for error in run.errors.values():
        assert error["code"] == 2 and plans in error["error"] and "--allow-different" in error["error"]


@pytest.mark.parametrize(
    ("loop", "given", "unit"),
    [(EPOCHS, OWN_PACE, "epochs"), (EPOCHS, "", "epochs"), (STEPS, OWN_PACE, "steps"), (ONE_LINE, "", "epochs")],
    ids=["dealt epochs", "epochs", "steps", "one line"],
)
def test_another_length_is_refused_before_the_first_round(new_run, loop, given, unit):
    run = train(machines(new_run, loop, {"length": 4}, {"length": 12}, given=given).start()).finish()
    assert_refused_at_once(
        run, f"worker 0 plans 4 {unit}, but worker 1 plans 12 {unit}, and they differ in config.json from line 2 on"
    )


@pytest.mark.parametrize(
    ("loop", "given", "compared"),
    [
        (STEPS, OWN_PACE, "the loop of 4 steps, and config.json"),
        (ONE_LINE, "", "the loop of 4 epochs, and config.json"),
        (ONE_LINE.replace("epoch", "turn"), "", "no loop's length, and config.json"),
        (EPOCHS, OWN_DATA, "the loop of 4 epochs, and no settings file"),
    ],
    ids=["steps", "one line", "unknown loop", "sites"],
)
def test_the_run_says_what_it_compares(new_run, loop, given, compared):
    run = train(machines(new_run, loop, {"length": 4}, {"length": 4}, given=given).start()).finish()
    assert any(f"; compared between the machines: {compared}" in each for each in run.understood)


def test_sites_compare_their_epochs_and_nothing_of_their_files(new_run):
    run = machines(new_run, EPOCHS, {"length": 4}, {"length": 12}, given=OWN_DATA)
    run.sent = {}
    assert_refused_at_once(train(run.start()).finish(), "worker 0 plans 4 epochs, but worker 1 plans 12 epochs: give")
    assert b"config" not in b"".join(run.sent.values())


def test_a_returning_machine_with_another_length_is_refused_alone(new_run):
    run = train(machines(new_run, EPOCHS, {"length": 6}, {"length": 6}).start(), 2)
    run.kill(0)
    configure(run, 0, length=3)
    train(run.start(0, returning=True))
    assert set(run.errors) == {0} and "worker 0 plans 3 epochs, but worker 1 plans 6" in run.errors.pop(0)["error"]
    run.kill(0)
    configure(run, 0, length=6)
    train(run.start(0, returning=True)).finish()
    assert not run.errors and run.codes == {0: 0, 1: 0}


@pytest.mark.parametrize(
    "loop",
    [
        """
        with laconic.sync(model, optimizer) as run:
            for epoch in run.epochs(4):
                for step in run.steps(4 * (epoch + 1)):
                    toy.train(model, optimizer, [torch.arange(4)])
        """,
        """
        with laconic.sync(model, optimizer) as run:
            end = run.step + 12
            for step in run.steps(end):
                toy.train(model, optimizer, [torch.arange(4)])
        """,
    ],
    ids=["within epochs", "from its step"],
)
def test_a_returning_machine_may_compute_its_loops_from_its_place(new_run, loop):
    run = train(machines(new_run, loop, {}, {}).start(), 5)
    run.kill(1)
    train(run.start(1, returning=True)).finish()
    assert not run.errors and not [each for each in run.warnings if "plans" in each]


def test_a_machine_that_may_differ_gets_a_warning(new_run):
    allowed = {"length": 3, "variables": {"LACONIC_MAY_DIFFER": "1"}}
    run = train(machines(new_run, EPOCHS, {"length": 2}, allowed).start()).finish()
    assert not run.errors and "Worker 0 plans 2 epochs, but worker 1 plans 3 epochs." in run.warnings


def test_other_versions_are_named_and_the_run_goes_on(new_run):
    loop = "del loader\ntorch.__version__ = ['2.15.1+cu130', '2.15.1+cpu', '2.16.0'][toy.rank()]" + STEPS
    run = train(machines(new_run, loop, *({"length": 4, "data": f"/mnt/{rank}"} for rank in range(3))).start()).finish()
    assert not run.errors
    assert [each.partition(". ")[0] for each in run.warnings if "same update" not in each] == [
        "Worker 0 has torch 2.15.1, but worker 2 has torch 2.16.0"
    ]


FIRST = "if toy.rank() == 1: os.environ['LACONIC_FIRST_MACHINE'] = '1'"


@pytest.mark.parametrize(
    ("loop", "rates", "refused"),
    [(EPOCHS, [1, 1, 2], {2}), (FIRST + EPOCHS, [1, 2, 2], {0}), (ONE_LINE.replace("epoch", "turn"), [1, 2], {1})],
    ids=["the higher number", "not the first machine", "unknown loop"],
)
def test_only_the_machine_with_other_settings_is_refused(new_run, loop, rates, refused):
    run = train(machines(new_run, loop, *({"length": 2, "rate": each} for each in rates)).start())
    assert not run.rounds and set(run.errors) == refused and not run.warnings
    for error in run.errors.values():
        assert error["code"] == 2 and error["error"].startswith("config.json differs from line 3 on between worker")


def test_other_epochs_cost_only_that_machine_if_the_others_suffice(new_run):
    run = machines(new_run, EPOCHS, {"length": 2}, {"length": 2}, {"length": 3}).start()
    assert set(run.train(folder=str(run.folder), workers_min=2).errors) == {2}


@pytest.mark.parametrize(("first", "refused"), [("", 1), (FIRST, 0)], ids=["another machine", "the first machine"])
def test_a_machine_returns_with_other_settings(new_run, first, refused):
    run = train(machines(new_run, first + EPOCHS, *[{"length": 6, "rate": 1}] * 2).start(), 2)
    run.kill(1)
    configure(run, 1, length=6, rate=2)
    train(run.start(1, returning=True))
    assert set(run.errors) == {refused} and "config.json differs from line 3 on" in run.errors[refused]["error"]
    both = [each for each in run.rounds[2:] if all(any("rows" in one for one in own) for own in each.values())]
    assert len(both) == bool(first), "only steps that were taken before the first machine's plan came still count"


def test_an_output_of_an_earlier_run_causes_no_refusal(new_run):
    writing = '\nif len(sys.argv) > 1: open("config.json", "w")'
    run = train(machines(new_run, EPOCHS + writing, *({"length": 2, "best": each} for each in (1, 2))).start()).finish()
    assert not run.errors and run.warnings[0].startswith("config.json differs from line 3 on")


@pytest.mark.parametrize(("receipt", "refused"), [("", {0}), ("received extra.json\n", set())])
def test_a_receiver_does_not_train_with_a_stray_file(new_run, receipt, refused):
    reading = """
if toy.rank() == 0:
    os.environ["LACONIC_RECEIVED_CODE"] = "machine-0"
    open("machine-0/extra.json").close()"""
    run = machines(new_run, FIRST + reading + EPOCHS, {"length": 2}, {"length": 2})
    (run.folder / "machine-0/extra.json").write_text("{}")
    (run.folder / "machine-0/.laconic-code").write_text(receipt)
    assert set(train(run.start()).errors) == refused


@pytest.mark.parametrize("given", [OWN_PACE, OWN_DATA])
def test_a_run_that_is_continued_with_more_epochs_names_the_changed_file(new_run, given):
    opening = """
        config = json.load(open("shared.json"))
        os.path.exists("scores.json") and open("scores.json").close()
    """
    ending = """
        with open("scores.json", "w") as file:
            file.write(str(run.step))
    """
    head = HEAD.replace("opened_files.watch", "print")
    run = new_run(head + dedent(opening) + EPOCHS.format(given=given) + ending)
    configure(run, 0)
    configure(run, 1)
    (run.folder / "scores.json").write_text("earlier")
    (run.folder / "shared.json").write_text('{\n"length": 2}')
    run.sent = {}
    train(run.start()).finish_and_keep()
    (run.folder / "shared.json").write_text('{\n"length": 3}')
    train(run.start()).finish()
    sentence = (
        "shared.json has changed from line 2 on since the run's last checkpoint. The run goes on with that change."
    )
    assert not run.errors and "scores" not in run.output(0)
    if given == OWN_DATA:
        assert sentence in run.output(0) and b"shared.json" not in b"".join(run.sent.values())
    else:
        assert {each for each in run.warnings if "json" in each} == {sentence}


def difference(name, one, other):
    return SettingsFile.of(name, one.encode()).difference(SettingsFile.of(name, other.encode()).hashes)


@pytest.mark.parametrize(
    ("name", "one", "other"),
    [
        ("a.yaml", "lr: 1\nepochs: 2\n", "\ufefflr: 1  \r\n\r\n# more\r\nepochs: 2 # was 3"),
        ("a.yaml", "data: /mnt/a\nout_dir: a\nhf_token: x", "data: ~/b\nout_dir: b\nhf_token: y"),
        ("a.toml", 'train_file = "a/x.txt"\ndevice = "cpu"', "train_file = 'C:\\x.txt'\ndevice = \"cuda:1\""),
        ("a.json", '{"lr": 1, "data": "/a"}', '{\n  "data": "/b c",\n  "lr": 1\n}'),
        (
            "adapter_config.json",
            '{"peft_version": "0.21.0", "_name_or_path": "a", "target_modules": ["q", "v"]}',
            '{"peft_version": "0.22.0", "_name_or_path": "b", "target_modules": ["v", "q"]}',
        ),
    ],
)
def test_what_belongs_to_a_machine_is_no_difference(name, one, other):
    assert difference(name, one, other) is None


@pytest.mark.parametrize(
    ("one", "other"),
    [
        ("smoothing: 0", "smoothing: 0.5"),
        ("drop_path: 0.1", "drop_path: 0.2"),
        ("class_path: torch.optim.SGD", "class_path: torch.optim.Adam"),
        ("model: org/small", "model: org/large"),
        ('pad_token: "a #1"', 'pad_token: "a #2"'),
        ("{data: /a, smoothing: 0}", "{data: /a, smoothing: 1}"),
        ("smoothing: 0", ""),
    ],
)
def test_another_setting_is_found_with_its_line(one, other):
    assert difference("a.yaml", f"# settings\nlr: 1\n{one}", f"lr: 1\n{other}") == " from line 3 on"


def test_only_small_settings_files_of_the_folder_count(tmp_path):
    kept = ["config.yaml", "conf/run.toml", "tokenizer_config.json"]
    own = [".env", ".cache/a.json", "secrets.yaml", "config.local.yaml", "runs/a/config.json", "rows.csv", "../a.json"]
    rows = [f"labels/{number}.json" for number in range(20)]
    files = opened_files.OpenedFiles([str(tmp_path / "project")])

    def read(name, size=1):
        path = tmp_path / "project" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("1" * size)
        files.on_event("open", (path, "r", os.O_RDONLY))

    for name in [*kept, *own, *rows, "written.json", "replaced.json"]:
        read(name)
    read("large.json", 100_000)
    files.on_event("open", (str(tmp_path / "project/written.json"), "w", os.O_WRONLY))
    files.close()
    files.on_event("os.rename", ("new", str(tmp_path / "project/replaced.json"), -1, -1))
    read("late.json")
    assert set(files.settings()) == set(kept)


def test_the_versions_are_those_of_the_scripts_computing_libraries(tmp_path, monkeypatch):
    (tmp_path / "train.py").write_text("import json, tqdm\nfrom monai.losses import DiceLoss")
    monkeypatch.setattr(sys.modules["__main__"], "__file__", str(tmp_path / "train.py"), raising=False)
    for name in "monai", "tqdm", "transformers", "unused":
        monkeypatch.setitem(sys.modules, name, SimpleNamespace(__version__="1.4.0.dev0+x", __file__="site-packages/a"))
    found = libraries.versions()
    assert {name: found[name] for name in found.keys() - {"torch", "accelerate", "peft", "tokenizers"}} == {
        "monai": "1.4.0",
        "transformers": "1.4.0",
    }


@pytest.mark.parametrize(
    ("loop", "plan"),
    [
        ("for epoch in range(1, args.n + 1)", (3, "epochs")),
        ("for _, _ in enumerate(range(config['max_steps']))", (5, "steps")),
        ("for epoch in range(len(config))", None),
        ("for epoch in range(epochs_left)", None),
        ("for row in range(args.n)", None),
    ],
)
def test_a_plain_loop_shows_its_plan(tmp_path, loop, plan):
    (tmp_path / "train.py").write_text(f"def step():\n    for step in range(9):\n        look()\n{loop}:\n    step()")
    found = []
    names = {"args": SimpleNamespace(n=3), "config": {"max_steps": 5}, "epochs_left": 2}
    names["look"] = lambda: found.append(planned_range.around(sys._getframe(1)))
    exec(compile((tmp_path / "train.py").read_text(), str(tmp_path / "train.py"), "exec"), names)  # noqa: S102
    assert (found[0] and found[0][1:]) == plan
