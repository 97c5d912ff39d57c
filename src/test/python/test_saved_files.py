"""Tests that the files which a loop saves under `run.writes_files` move with that duty.

The tests copy between two machines' folders as the JVMs do.
"""

import shutil
from pathlib import Path

import pytest
import torch
from safetensors.torch import save_file

from laconic._channel import duty
from laconic._loop import saved_files
from laconic._loop.file_list import FileList, may_travel
from laconic._loop.saved_files import SavedFiles


class Machine:
    def __init__(self, home, monkeypatch, has_duty):
        self.home, self.copies, self.has_duty, self.warnings = home, home / ".state/files", has_duty, []
        self.copies.mkdir(parents=True)
        monkeypatch.setenv(duty.VARIABLE, str(self.copies.with_name("duty")))
        monkeypatch.chdir(home)
        self.files = SavedFiles(lambda: self.has_duty, self.warnings.append)
        self.files.start()

    def epoch(self, round, save):
        self.files.on_met(round)
        if self.files.writes_at("the line", True):
            save(self.home)
        self.files.before_step()

    def copy_from(self, other, with_files=True):
        listed = FileList(other.copies)
        text = (other.copies / "list").read_text()
        for each in listed.entries:
            text = text.replace(f"\t{each.path}\t", "\t\t")
            if with_files:
                shutil.copy2(each.path, self.copies / each.key)
        (self.copies / "list").write_text(text)


@pytest.fixture
def machines(tmp_path, monkeypatch):
    return Machine(tmp_path / "leader", monkeypatch, True), Machine(tmp_path / "standby", monkeypatch, False)


def best(value):
    return lambda home: torch.save(value, home / "best.pt")


def by_renaming(home):
    (home / "aside").write_text("weights")
    (home / "aside").rename(home / "best.pt")


def in_a_folder(home):
    (home / "best").mkdir()
    save_file({"weight": torch.ones(2)}, home / "best/model.safetensors")
    (home / "best/config.json").write_text("{}")


def contents(machine):
    files = [each.relative_to(machine.home) for each in machine.home.rglob("*") if each.is_file()]
    return {str(each): (machine.home / each).read_bytes() for each in files if ".state" not in each.parts}


@pytest.mark.parametrize("save", [best(1), by_renaming, in_a_folder])
def test_a_new_writer_has_the_saved_files_and_no_others(machines, save):
    leader, standby = machines
    leader.epoch(5, save)
    saved = contents(leader)
    (leader.home / "after a step.txt").write_text("")
    leader.epoch(9, lambda home: (home / "appended.txt").open("a").close())
    standby.copy_from(leader)
    assert not standby.files.writes_at("another line", True) and not contents(standby)

    standby.has_duty = True
    assert standby.files.writes_at("after the block", False)
    assert saved and contents(standby) == saved and not standby.warnings


def test_each_line_keeps_only_its_last_save(machines):
    leader, _ = machines

    def save(home):
        torch.save(round, home / f"epoch-{round}.pt")
        if round == 1:
            torch.save(round, home / "best.pt")

    for round in 1, 2, 3:
        leader.epoch(round, save)
    assert {each.name for each in FileList(leader.copies).entries} == {"best.pt", "epoch-3.pt"}


def test_a_standby_saves_what_a_lost_leader_has_not_saved(machines, monkeypatch):
    leader, standby = machines
    (standby.copies / "standby").touch()
    leader.epoch(5, best(1))
    standby.copy_from(leader)
    monkeypatch.setattr(saved_files.time, "sleep", lambda _: setattr(standby, "has_duty", True))
    standby.epoch(5, best(1))
    assert not standby.has_duty

    standby.epoch(9, best(2))
    assert torch.load(standby.home / "best.pt") == 2 and not standby.warnings


def test_a_file_that_has_not_arrived_is_named(machines):
    leader, standby = machines
    leader.epoch(5, best(1))
    standby.copy_from(leader, with_files=False)
    standby.has_duty = True
    standby.files.install()
    standby.files.install()
    assert len(standby.warnings) == 1 and "lacks the newest best.pt" in standby.warnings[0]


@pytest.mark.parametrize("machine", ["a standby", "without an address", "with a token"])
def test_a_writer_whose_files_reach_no_standby_says_so_once(machines, machine):
    _, writer = machines
    writer.has_duty = True
    if machine == "a standby":
        (writer.copies / "standby").touch()
    elif machine == "with a token":
        writer.copies.rmdir()
        writer.files.start()
    writer.epoch(1, lambda _: None)
    assert not writer.warnings
    writer.epoch(5, best(1))
    writer.epoch(9, best(2))
    assert ["copy of best.pt" in each for each in writer.warnings] == [True] * (machine != "a standby")


def test_no_program_or_setting_travels():
    assert all(map(may_travel, ["best", "out/config.json", str(Path("/data/best.pt"))]))
    refused = "train.py", "../best.pt", ".ssh/keys", "/etc/cron.d/job", "/lib/site-packages/start.pth"
    assert not any(map(may_travel, refused))
