"""Tests of workers that come late, return in the background, or depart."""

import os
import shutil
import signal
import threading

import pytest
from nets import torch

from laconic._recovery import live_state
from laconic._recovery.checkpoint import StateFiles

# isort: split
from scripts import script

ADAM = """
    laconic._recovery.moments.PIECE_BYTES = 40
    optimizer = torch.optim.Adam(model.parameters())
    step = toy.step
    def recording(optimizer):
        toy.record(before=[optimizer.state.get(p) for p in model.parameters()])
        step(optimizer)
    toy.step = recording
"""


def adam(interface="sync", recent=50):
    imports = f"\n    import laconic._recovery.moments\n    laconic._recovery.moments.RECENT_ROUNDS = {recent}"
    return script(imports + ADAM, interface=interface, loader="range(0, 64, 4)")


def first(round, rank, field):
    return next(each[field] for each in round[rank] if field in each)


def assert_copied(run, round, of_round):
    """Worker 1 begins a round with the second moments with which worker 0 began an earlier one."""
    for own, other in zip(first(run.rounds[round], 1, "before"), first(run.rounds[of_round], 0, "before")):
        assert own["step"] == 2 * of_round and not torch.tensor(own["exp_avg"]).any()
        torch.testing.assert_close(own["exp_avg_sq"], other["exp_avg_sq"], rtol=0.07, atol=1e-18)


@pytest.mark.parametrize("interface", ["sync", "steps"])
def test_a_late_worker_copies_the_moments_in_pieces_and_causes_no_warning(new_run, interface):
    run = new_run(adam(interface)).start(0).train(2).start(1, returning=True).prepare_return(1).train().finish()
    assert_copied(run, 3, 2)
    sizes = [len(each) for each in run.pieces[1:]]
    assert len(sizes) > 2 and max(sizes) <= 40 + 8
    assert not run.warnings and run.codes == {0: 0, 1: 0} and len(run.rounds) == 8
    assert [each for each in run.understood if each.startswith("Worker")] == [
        (
            "Worker 1 takes part from now on. It begins in round 3 at step 6, as worker 0 does, "
            "with worker 0's moments of the optimizer."
        )
    ]


def test_a_returning_worker_reads_its_recent_state_before_its_first_round(new_run):
    run = new_run(adam()).start().train(1)
    run.request("keep")
    run.train(1).kill(1)
    run.start(1, returning=True).prepare_return(1)
    (run.folder / "worker-1.state-1").unlink()
    run.train().finish()
    assert not run.pieces and first(run.rounds[3], 1, "before") == first(run.rounds[1], 1, "before")


def test_a_state_of_lost_rounds_does_not_count_although_it_has_the_number_of_the_open_round(new_run):
    lost = new_run(adam(), local_steps=4).start().train(2)
    lost.request("keep", 1)
    lost.kill()
    run = new_run(adam()).start(0).train(2)
    shutil.copy(lost.folder / "worker-1.state-2", run.folder)
    run.start(1, returning=True).prepare_return(1).train().finish()
    assert run.warnings == [
        (
            "Worker 1 has missed steps. It continues in round 3 at step 6, as worker 0 does, "
            "with its own moments of the optimizer."
        )
    ]


@pytest.mark.parametrize(("fragments", "saved", "copies"), [(2, 3, False), (1, 3, True), (2, 1, True)])
def test_own_moments_last_some_turns_unless_they_are_from_the_runs_first_half(new_run, fragments, saved, copies):
    text = adam(recent=0).replace("RECENT_ROUNDS = 0", "RECENT_ROUNDS, laconic._recovery.moments.RECENT_TURNS = 0, 1")
    run = new_run(text, fragments=fragments).start().train(saved)
    run.request("keep")
    run.train(2).kill(1)
    run.start(1, returning=True).prepare_return(1).train().finish()
    assert bool(run.pieces) == copies


def test_a_live_worker_with_old_moments_copies_a_peers(new_run):
    run = new_run(adam(recent=0)).start().train(1).train(2, without=[1]).prepare_return(1).train().finish()
    assert run.pieces and run.codes == {0: 0, 1: 0}
    assert_copied(run, 4, 3)


def test_a_worker_without_a_peer_is_prepared_all_the_same(new_run):
    run = new_run(adam()).start(0).train(2)
    run.kill()
    run.start(1, returning=True).prepare_return(1).train(1).finish()
    assert run.warnings == ["Worker 1 begins its training loop anew in round 2: it has no saved state."]


def test_run_steps_of_a_live_worker_goes_on_at_the_others_step_and_schedule(new_run):
    text = """
        model = toy.network()
        optimizer = torch.optim.SGD(model.parameters(), 1.0)
        schedule = torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.5)
        with laconic.sync(model, optimizer) as run:
            for step in run.steps(14):
                toy.train(model, optimizer, [step + toy.rank()], step)
                schedule.step()
    """
    run = new_run(text).start().train(1).train(2, without=[1]).train().finish()
    assert [(each["epoch"], each["lr"]) for each in run.records(1, "lr")] == [
        (step, 0.5**step) for step in (0, 1, 8, 9, 10, 11, 12, 13)
    ]
    assert len(run.rounds) == 7 and run.codes == {0: 0, 1: 0}


@pytest.mark.parametrize("interface", ["sync", "steps"])
@pytest.mark.parametrize("missed", [1, 2, 3, 6])
def test_a_live_worker_goes_on_at_the_others_batch_and_schedule(new_run, interface, missed):
    """An epoch has four rounds. The worker finds the others in its epoch, at its end, or in a later one."""
    schedule = "schedule = torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.5)"
    run = new_run(script(schedule, "schedule.step()", interface=interface, epochs=3, loader="range(0, 64, 4)"))
    run.start().train(1).train(missed, without=[1]).train().finish()
    back = next(at for at, round in enumerate(run.rounds) if at and round.get(1))
    away = sum(each["steps"] for each in run.statuses[0][:back])
    expected = [(step // 8, 32 + step % 8 * 4, 0.1 * 0.5 ** (step // 8)) for step in [0, 1, *range(away, 24)]]
    assert [(each["epoch"], each["rows"][0], each["lr"]) for each in run.records(1, "lr")] == expected
    assert back <= missed + 2 and run.codes == {0: 0, 1: 0}


@pytest.mark.parametrize("interface", ["sync", "steps"])
@pytest.mark.parametrize("settings, owed", [({}, 0), ({"fragments": 3}, 2), ({"fragments": 3, "delay": 1}, 3)])
def test_a_departing_worker_reports_a_turn_and_nobody_waits_for_it(new_run, interface, settings, owed):
    text = script(epoch="run.average()" * (interface == "sync"), interface=interface)
    run = new_run(text, **settings).start().train(1)
    os.kill(run.workers[1].pid, signal.SIGTERM)
    assert not run.train(owed, departing=[1]).departed
    assert run.train(1, departing=[1]).departed == {1}
    run.train(20, departing=[1])
    assert [sum(each["steps"] for each in run.statuses[rank]) for rank in (0, 1)] == [8, 2 + settings.get("delay", 0)]
    assert not any("left" in answers[1] for answers in run.answers)
    assert run.workers.pop(1).end() == 0 and run.output(1) == "" and not run.new_records(1)
    assert torch.load(run.folder / "worker-1.state", weights_only=False)["position"]["step"] == 2 + settings.get(
        "delay", 0
    )
    assert run.train().finish().codes == {0: 0}


@pytest.mark.parametrize("keep", [False, True])
def test_a_checkpoint_after_sigterm_gets_more_time(new_run, keep):
    run = new_run(
        script(
            "from laconic._channel import sigterm; os.kill(os.getpid(), 15)",
            "toy.record(needed=sigterm.is_needed); sigterm.received = False",
        ),
        workers=1,
    )
    assert run.start().train(1).train(2, keep=keep).train().finish().values("needed") == [[keep, keep]]


@pytest.mark.parametrize("method", ["fork", pytest.param("forkserver", marks=pytest.mark.slow)])
def test_a_worker_departs_when_sigterm_has_killed_its_loaders_processes(new_run, method):
    loader = f"DataLoader(toy.numbered(64), 2, **toy.loader_process('{method}'))"
    run = new_run(script(loader=loader)).start().train(1)
    os.killpg(run.workers[1].pid, signal.SIGTERM)
    assert run.train(5).departed == {1} and not run.errors
    assert run.workers.pop(1).end() == 0
    assert run.train().finish().codes == {0: 0}


def test_a_group_comes_late_and_departs(new_run):
    ddp = "    torch.distributed.init_process_group('gloo')\n    model = nn.parallel.DistributedDataParallel(model)\n"
    text = script("\n    import laconic._recovery.moments" + ADAM + ddp, loader="DataLoader(toy.numbered(64), 2)")
    run = (
        new_run(text, processes=2, forks_followers=True)
        .start(0)
        .train(2)
        .start(1, returning=True)
        .prepare_return(1)
        .train(2)
    )
    assert_copied(run, 3, 2)
    assert run.train(1, departing=[1]).departed == {1}
    assert run.workers.pop(1).end() == 0 and "Traceback" not in run.output(1)
    assert run.train().finish().codes == {0: 0} and not run.warnings


@pytest.mark.parametrize("restarts", [True, False], ids=["new process", "live"])
def test_a_worker_saves_its_state_beside_a_checkpoint_of_the_round_in_which_it_returns(new_run, restarts):
    """Worker 0 has taken 8 steps when worker 1 copies its position.

    Worker 1 then has the only state, and goes on there.
    """
    run = new_run(adam()).start().train(1)
    run.kill(1) if restarts else None
    run.train(2, without=[1])
    (run.start(1, returning=True) if restarts else run).prepare_return(1).train(1, keep=True).train(2)
    run.request("keep")  # It waits for the earlier saves.
    run.kill()
    saved = torch.load(run.folder / "worker-1.state-3", weights_only=False)
    assert (saved["round"], saved["position"]["step"]) == (3, 8)
    del run.rounds[3:], run.warnings[:]
    run.start(1, returning=True).train(1)
    assert not run.warnings and run.statuses[1][-1]["step"] == 10


def test_the_rounds_go_on_while_a_save_waits_for_the_disk(new_run):
    run = new_run(
        script(ADAM.replace("laconic._recovery.moments.PIECE_BYTES = 40", "os.fsync = lambda _: open('disk').close()")),
        workers=1,
    )
    os.mkfifo(run.folder / "disk")
    run.start().train(1).train(1, keep=True).train(2)
    assert not run.workers[0].kept and not (run.folder / "worker-0.state-1").exists()
    (run.folder / "disk").write_text("")
    run.await_kept(1)
    saved = torch.load(run.folder / "worker-0.state-1", weights_only=False)["states"]["Adam"]["state"]
    assert [{key: value.tolist() for key, value in each.items()} for each in saved.values()] == first(
        run.rounds[1], 0, "before"
    )


def test_a_save_that_ends_after_the_last_round_is_reported_with_the_reply_to_flush(new_run):
    run = new_run(
        script(ADAM.replace("laconic._recovery.moments.PIECE_BYTES = 40", "os.fsync = lambda _: open('disk').close()")),
        workers=1,
    )
    os.mkfifo(run.folder / "disk")
    run.start().train(1).train(1, keep=True)
    assert not run.workers[0].kept
    threading.Thread(target=(run.folder / "disk").write_text, args=[""], daemon=True).start()
    run.request("flush")
    assert run.workers[0].kept == [1]


def test_large_moments_are_written_while_the_script_trains_and_the_rest_is_of_one_step(tmp_path, monkeypatch):
    p, has_trained, save = torch.nn.Parameter(torch.zeros(100)), threading.Event(), torch.save
    optimizer, p.grad = torch.optim.Adam([p]), torch.ones(100)
    monkeypatch.setattr(live_state, "COPIED_MAX", 100)
    monkeypatch.setattr(torch, "save", lambda *arguments: has_trained.wait(60) and save(*arguments))
    files = StateFiles(str(tmp_path / "state"), pytest.fail, pytest.fail)
    files.may_overlap = True
    optimizer.step()
    saved = {"round": 1, "groups": {"Adam": []}, "states": {"Adam": optimizer.state_dict()}}
    files.save_periodically(lambda: saved)
    files.save_beside_checkpoint(saved, lambda: None)
    optimizer.step()
    has_trained.set()
    state = files.newest(1, [])["states"]["Adam"]["state"][0]
    assert state["step"] == 1 and state["exp_avg"].tolist() == pytest.approx([0.19] * 100)
    assert live_state.detached({**saved, "buffers": torch.zeros(100)}, [], True, False) is None


def test_a_folder_that_cannot_be_written_is_a_warning_and_a_restarted_script_still_finds_its_state(new_run, tmp_path):
    run = (
        new_run(adam(), workers=1)
        .start()
        .train(2, folder=str(tmp_path / "missing"))
        .resume()
        .train(folder=str(tmp_path / "missing"))
        .finish()
    )
    assert {each.partition(",")[0] for each in run.warnings} == {
        f"Worker 0 cannot write to {tmp_path / 'missing'}"
    } and len(run.rounds) == 16


def test_a_follower_does_not_unpickle_what_a_peer_sends(new_run):
    marked = """
    import numpy
    if not toy.rank():
        makes_a_folder = numpy.frombuffer(b"cos\\nmkdir\\n(Vunpickled\\ntR.", numpy.uint8)
        laconic._recovery.saved_state.WITHOUT_RANK["followers_drawn"] = [makes_a_folder]
    torch.distributed.init_process_group("gloo")
    model = nn.parallel.DistributedDataParallel(toy.network())
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    with laconic.sync(model, optimizer) as run:
        for step in run.steps(12):
            optimizer.step()
    """
    run = new_run(marked, processes=2, forks_followers=True).start().train(2)
    run.kill(1)
    run.start(1, returning=True).train().finish()
    assert not (run.folder / "unpickled").exists()
    assert run.codes == {0: 0, 1: 0} and "as worker 0 does" in run.warnings[-1]
