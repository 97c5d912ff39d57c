"""Tests of the comparison of the workers' data, buffers and first updates."""

import pytest
from scripts import script


@pytest.mark.parametrize(
    "loader, sentence",
    [
        ("DataLoader(toy.numbered(32 + toy.rank()), 4)", "worker 0 has 32 rows and worker 1 has 33"),
        (
            "DataLoader(TensorDataset(torch.arange(32), toy.LABELS[:32] + toy.rank()), 4)",
            "of worker 1 is not that of worker 0",
        ),
        ("list(torch.arange(32).roll(toy.rank()).split(4))", "of worker 1 is not that of worker 0"),
    ],
)
def test_other_data_are_refused_even_if_the_script_catches_errors(finished, loader, sentence):
    catching = """
        def train(model, optimizer, batches, epoch):
            try: list(batches)
            except Exception: pass
        toy.train = train
    """
    run = finished(script(catching, loader=loader))
    assert run.codes == {0: 1, 1: 1} and run.values("final") == [[], []]
    assert [(each["code"], sentence in each["error"]) for each in run.errors.values()] == [(2, True)] * 2


def test_augmentation_and_rounding_are_no_difference(finished):
    data = """
        class Augmented(Dataset):
            def __len__(self): return 32
            def __getitem__(self, row):
                return (
                    row,
                    toy.INPUTS[row] * (1 + 1e-6 * toy.rank()),
                    torch.rand(2),
                    int.from_bytes(os.urandom(4), "big"),
                )
        loader = DataLoader(Augmented(), 4)
    """
    run = finished(script(data, epochs=1))
    assert not run.errors and not run.warnings
    assert [[rows[0] for rows in own] for own in run.values("rows")] == [[0, 8, 16, 24], [4, 12, 20, 28]]


@pytest.mark.parametrize(
    "loader, kind",
    [
        ("DataLoader(toy.Stream(range(toy.rank(), 16, 2)), 4)", "streams"),
        ("DataLoader(toy.numbered(16), 4, sampler=range(toy.rank(), 16, 2))", "samplers"),
    ],
)
def test_a_loader_that_shares_the_rows_itself_is_not_shared_again(finished, loader, kind):
    run = finished(script(loader=loader))
    assert run.values("rows") == [[[0, 2, 4, 6], [8, 10, 12, 14]] * 2, [[1, 3, 5, 7], [9, 11, 13, 15]] * 2]
    assert [each.partition(", so")[0] for each in set(run.warnings)] == [
        f"The workers' {kind} begin with different batches"
    ]


def test_workers_agree_on_the_repeats_of_a_sampler(finished):
    run = finished(
        script(
            loader=(
                "DataLoader(toy.numbered(20), batch_sampler=[range(at // 3 * 4, at // 3 * 4 + 4) for at in range(15)])"
            )
        )
    )
    assert [[rows[0] for rows in own] for own in run.values("rows")] == [
        [0, 0, 0, 8, 8, 8] * 2,
        [4, 4, 4, 12, 12, 12] * 2,
    ]
    assert not run.warnings and "6 batches in each epoch" in run.understood[0]


def test_a_split_is_refused_if_the_script_draws_its_own_batches(finished):
    run = finished(
        """
        model = toy.network()
        optimizer = torch.optim.SGD(model.parameters(), 0.1)
        with laconic.sync(model, optimizer):
            toy.loss(model, torch.randint(64, (4,))).backward()
            toy.step(optimizer)
        """,
        split="contiguous",
    )
    assert [(each["code"], "split = contiguous needs a loader" in each["error"]) for each in run.errors.values()] == [
        (2, True)
    ] * 2


def test_a_shorter_loader_of_own_data_starts_again(finished):
    run = finished(script(loader="[40, 44] if toy.rank() else range(0, 20, 4)", epochs=1), split="own")
    assert [[rows[0] for rows in own] for own in run.values("rows")] == [[0, 4, 8, 12, 16], [40, 44, 40, 44, 40]]
    assert "The workers' loaders have 2 to 5 batches" in run.warnings[0]


def test_workers_that_send_the_same_update_get_a_warning(finished):
    run = finished(
        """
        model, own = toy.network(), torch.Generator().manual_seed(toy.rank() % 2)
        optimizer = torch.optim.SGD(model.parameters(), 0.1)
        with laconic.sync(model, optimizer) as run:
            for _ in range(run.step, 4):
                toy.loss(model, torch.randint(64, (4,), generator=own)).backward()
                toy.step(optimizer)
        """,
        workers=3,
    )
    assert [each.partition(", so")[0] for each in set(run.warnings)] == ["Workers 0 and 2 sent the same update"]


def test_frozen_parameters_and_buffers_are_copied_from_the_first_worker(finished):
    differing = """
        model[1].bias.requires_grad_(False).fill_(toy.rank() + 1)
        model.register_buffer("projection", torch.full((3,), toy.rank() + 5))
    """
    run = finished(script(differing))
    assert [(final["1.bias"], final["projection"]) for (final,) in run.values("final")] == [([1] * 3, [5] * 3)] * 2
    assert "1.bias" not in run.model and not run.warnings and "5 of 6 tensors are exchanged" in run.understood[0]


def test_a_buffer_of_another_shape_is_refused_by_name(finished):
    run = finished(script('model.register_buffer("table", torch.ones(3 + toy.rank()))'))
    assert (
        run.errors[1]["code"] == 2 and "table is [4] in worker 1 and [3] in the first worker" in run.errors[1]["error"]
    )
