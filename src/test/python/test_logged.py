"""Tests that each number that a script logs reaches the JVM, with its step."""

import pytest

from laconic._rounds import logged_numbers

SCRIPT = """
    model = toy.network()
    optimizer, loader = torch.optim.SGD(model.parameters(), 0.1), DataLoader(toy.numbered(16), 4)
    laconic.log(before=1.0, text="no number")
    with laconic.sync(model, optimizer, {given}) as run:
        for epoch in run.epochs(2):
            for batch in run.shard(loader):
                toy.train(model, optimizer, [batch])
                laconic.log(accuracy=torch.tensor(0.5), **{{"top 1, ü": 3, "(left)": 1.0}})
            run.average()
            if run.rank == 1:
                laconic.log(of_epoch=epoch + 0.5)
    laconic.log(after=2.0)
"""


@pytest.mark.parametrize("given", ["", 'pace="own"', 'data="own"'])
def test_every_number_arrives_also_before_and_after_the_training(new_run, given):
    run = new_run(SCRIPT.format(given=given)).start().train().finish_and_drain()
    assert not run.errors
    values = [{name: [each[1] for each in entries] for name, entries in run.logged[rank].items()} for rank in (0, 1)]
    steps = len(values[0]["accuracy"])
    common = {"before": [1], "after": [2], "accuracy": [0.5] * steps, "top 1, ü": [3] * steps, "(left)": [1] * steps}
    assert steps >= 4 and values == [common, {**common, "of_epoch": [0.5, 1.5]}]
    assert run.logged[1]["of_epoch"][-1][0] == run.logged[1]["after"][0][0] >= steps
    assert not [answer for answers in run.answers for answer in answers.values() if "(left)" in answer]


def test_a_frequent_number_keeps_its_mean_and_endless_names_are_cut(monkeypatch):
    monkeypatch.setattr(logged_numbers, "NAMES_MAX", 2)
    numbers = logged_numbers.LoggedNumbers()
    for step in range(100):
        numbers.add("often", step, 2.0)
        numbers.add(f"loss {step}", step, 1.0)
    assert numbers.take() == {"often": [[99, 200.0, 100]], "loss 0": [[0, 1.0, 1]]} and numbers.has_too_many


def test_a_groups_processes_give_their_mean():
    processes = [{"a": [[1, 1.0, 1]]}, {"a": [[1, 3.0, 1]], "b": [[2, 5.0, 1]]}]
    assert logged_numbers.of_group(processes) == {"a": [[1, 2.0, 1]], "b": [[2, 5.0, 1]]}
