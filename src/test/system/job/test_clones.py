"""Tests a machine that is started from a copy of another machine's disk, as a copied virtual machine is."""

import re
import shutil

import pytest
from rig import switch
from rig.elected import ElectedJob
from rig.job import PORT, Job, again, sigterm, steps
from rig.paths import SCRIPTS
from rig.scripts import task

CLONE = 3
NAMES = {1: ["--name", "north"]}  # The other machines have the host's name.


class ClonedJob(Job):
    """Three members, and a fourth machine for the clone."""

    def __init__(self, folder, script, words):
        super().__init__(folder, 4, [SCRIPTS / script, SCRIPTS / "task.py"], words, members="3", patience=60)

    def type(self, machine):
        if machine is self.first:
            super().type(machine)
        else:
            machine.type(["--token", self.token, *NAMES.get(machine.number, []), *self.words])
            self.wait("the machine's start", lambda: "this machine has joined" in machine.printed())

    def start_clone(self, original, options):
        clone = self.machines[CLONE]
        shutil.rmtree(clone.folder / "state", ignore_errors=True)
        shutil.copytree(self.machines[original].folder / "state", clone.folder / "state")
        clone.type(["--token", self.token, *options, *self.words])
        return clone


def assert_refused(job, original, options):
    before = len(job.first.printed())
    clone = job.start_clone(original, options)
    job.await_end([clone])
    assert clone.commands[-1].returncode == 2 and not clone.steps(), clone.printed()
    (refusal,) = re.findall(rf"the machine \S+ is in the run already, at {switch.address(original)}", clone.printed())
    job.wait("the first machine's word", lambda: refusal in job.first.printed()[before:])
    return refusal


def assert_finished(job, epochs):
    result = job.finish()
    assert result.exit_codes == [0, 0, 0, 2]
    assert result.models == 3 * [result.model_file]
    assert all(each.steps()[-1].epoch == epochs - 1 for each in job.machines[:CLONE])


@pytest.mark.slow
def test_a_clone_of_a_site_is_refused_after_a_stop_and_after_continue(tmp_path):
    with ClonedJob(tmp_path, "site_loop.py", ["1"]) as job:
        job.inject([again(0, 1, 2), steps(30), sigterm(0), again(0, 1)])
        assert "north" in assert_refused(job, 1, ["--name", "south"])
        job.inject([again(2)])
        assert_finished(job, epochs=1)

        (run,) = re.findall(r"--continue --from (\w+)", job.first.printed())
        token, job.words[-1] = job.token, "2"
        job.first_words = ["--invite", f"{switch.address(0)}:{PORT}", "--continue", "--from", run, *job.words]
        job.inject([again(0, 2)])
        assert job.token != token
        assert_refused(job, 2, [])
        job.inject([again(1)])
        assert_finished(job, epochs=2)


@pytest.mark.slow
def test_with_common_data_a_clone_is_a_further_worker(tmp_path):
    with ClonedJob(tmp_path, "own_loop.py", ["2", "own"]) as job:
        job.inject([again(0, 1, 2), steps(30), sigterm(0), again(0, 1)])
        job.start_clone(1, NAMES[1])
        job.inject([steps(10)])
        result = job.finish()

    assert result.exit_codes == [0, 0, 3, 0]
    assert result.models == 3 * [result.model_file]
    assert len(result.rows) == 2 * task.ROWS


@pytest.mark.slow
def test_with_an_invitation_a_clone_of_a_site_is_refused_although_it_has_another_name(tmp_path):
    """Machine 3 has the rows of machine 1. Machine 0 leads, and machine 2 comes late."""
    files = [SCRIPTS / "site_loop.py", SCRIPTS / "task.py"]
    with ElectedJob(tmp_path, 4, files, ["1"], members="3", leaders=1, patience=90) as job:
        job.inject([again(0, 1, 2), steps(30), sigterm(2), sigterm(0), again(0, 1)])
        original, clone = job.machines[1], job.machines[CLONE]
        shutil.copytree(original.folder / "state", clone.folder / "state")
        clone.type(["--token", job.token, "--name", "copy", *job.words])
        job.wait("a refusal", lambda: not (original.is_running and clone.is_running))
        (refused,) = [each for each in (original, clone) if not each.is_running]
        assert re.search(r"site 1 is in the run already, as worker \d, so this machine is a copy", refused.printed())
        job.inject([again(2)])
        result = job.finish()

    assert result.exit_codes == [2 if each is refused else 0 for each in job.machines]
    assert result.models == 3 * [result.model_file]
    assert job.machines[2].steps()[-1].number > job.first.steps()[-1].number - 10
