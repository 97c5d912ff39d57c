"""Tests that a loop with equal steps and `delay = auto` tells the dealer its step, and waits when the dealer says
so."""

import pytest

SCRIPT = """
    if "WORLD_SIZE" in os.environ and int(os.environ["WORLD_SIZE"]) > 1:
        torch.distributed.init_process_group("gloo")
    model = nn.Linear(4, 3)
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    with laconic.sync(model, optimizer) as run:
        for step in {steps}:
            toy.step(optimizer)
        run.average()
        toy.record(step=run.step)
"""


@pytest.mark.parametrize(("steps", "processes"), [("run.shard(range(1200))", 1), ("run.steps(600)", 2)])
def test_a_loop_that_is_ahead_takes_part_in_rounds_without_steps(new_run, steps, processes):
    """The limit stands still. The loop still takes a step in every second round."""
    run = new_run(
        SCRIPT.format(steps=steps), local_steps=1, delay=-1, fragments=2, processes=processes, forks_followers=True
    )
    run.dealer.step_limit = 1
    run.start().train(21)
    for statuses in run.statuses.values():
        taken = [each["steps"] for each in statuses[1:21]]
        assert set(taken) == {0, 1} and 6 <= sum(taken) <= 10 and statuses[20]["held"] > 0
    run.dealer.step_limit = 1000
    assert run.train(700).finish().values("step") == [[600], [600]]


@pytest.mark.parametrize(("delay", "sampled"), [(0, False), (1, False), (-1, True)])
def test_fixed_settings_and_sampled_workers_do_not_ask(new_run, delay, sampled):
    run = (
        new_run(SCRIPT.format(steps="run.steps(6)"), local_steps=2, delay=delay).start().train(sampled=sampled).finish()
    )
    assert run.values("step") == [[6], [6]] and not run.dealer.steps


def test_workers_with_loaders_of_different_lengths_are_level_after_a_meeting(finished):
    script = SCRIPT.format(steps="range(10 + 20 * run.rank)") + "        toy.step(optimizer)\n"
    run = finished(script, local_steps=1, delay=-1, fragments=2)
    assert [run.dealer.steps[rank]["floor"] for rank in (0, 1)] == [11, 11]


def test_a_restarted_worker_knows_that_it_was_level_at_the_last_meeting(new_run):
    """Worker 1 is 20 steps further at the meeting. Both then tell the same step at the end."""
    more = "        for step in range(max(run.step, own), own + 200):\n            toy.step(optimizer)\n"
    script = SCRIPT.format(steps="range(run.step, 10 + 20 * run.rank)").replace(
        "run.average()", "own = 10 + 20 * run.rank\n        if run.step <= own: run.average()"
    )
    run = new_run(script + more, local_steps=1, delay=-1, fragments=2).start()
    while not run.statuses[0] or run.statuses[0][-1]["step"] <= 10:
        run.train(1)
    run.resume().train().finish()
    assert [run.dealer.steps[rank]["floor"] for rank in (0, 1)] == [210, 210]
