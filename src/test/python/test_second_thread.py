"""Tests on which cores the two threads of a pass run, and that the script gets its cores back."""

import os
import threading

import pytest

from laconic._exchange.second_thread import SecondThread

pytestmark = pytest.mark.skipif(
    not hasattr(os, "sched_getaffinity") or len(os.sched_getaffinity(0)) < 2, reason="needs Linux and two cores"
)


@pytest.fixture
def second():
    allowed, second = os.sched_getaffinity(0), SecondThread()
    with second.executor:
        second.executor.submit(int).result()
        yield second
    os.sched_setaffinity(0, allowed)


def cores_in_work(second):
    """The cores that the script's thread and the second one may use while both work."""
    both, cores = threading.Barrier(2, timeout=60), {}

    def work():
        both.wait()
        cores[threading.current_thread() is threading.main_thread()] = os.sched_getaffinity(0)
        return True

    assert second.share(work)
    return cores[True], cores[False]


def test_the_threads_work_on_different_cores(second):
    allowed = os.sched_getaffinity(0)

    own, other = cores_in_work(second)

    assert len(own) == 1 and other == allowed - own
    assert os.sched_getaffinity(0) == allowed


def test_an_interrupted_script_gets_its_cores_back(second):
    allowed = os.sched_getaffinity(0)

    def work():
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        second.share(work)
    assert os.sched_getaffinity(0) == allowed


def test_a_script_that_is_bound_to_one_core_stays_there(second):
    bound = {min(os.sched_getaffinity(0))}
    os.sched_setaffinity(0, bound)

    assert cores_in_work(second)[0] == bound == os.sched_getaffinity(0)


def test_the_work_is_done_where_cores_cannot_be_chosen(second, monkeypatch):
    def refuse(thread, cores):
        raise PermissionError

    with monkeypatch.context() as patch:
        patch.setattr(os, "sched_setaffinity", refuse)
        assert cores_in_work(second) == (os.sched_getaffinity(0),) * 2
