"""Tests of a restart with a loader that has a state of its own."""

import pytest

pytest.importorskip("torch", reason="there is no torch here")

from scripts import script

SOURCE = """
    class Source(torch.utils.data.IterableDataset):
        at = first = 0
        def __iter__(self):
            self.at, self.first = self.first, 0
            while self.at < 48:
                self.at += 1
                yield self.at - 1
        def __len__(self):
            return 48
        def state_dict(self):
            return {"at": self.at if HAS_PLACE else 0, "seed": torch.ones(2)}
        def load_state_dict(self, state):
            self.first = state["at"]
    source = Source()
"""

LOADERS = {"stream": "DataLoader(source, 4)", "sampler": "DataLoader(range(48), 4, sampler=source)"}


@pytest.mark.parametrize(("kind", "has_place"), [("stream", True), ("sampler", True), ("stream", False)])
@pytest.mark.parametrize("rounds", [1, 3])
def test_a_restart_trains_each_batch_once(new_run, kind, has_place, rounds):
    """After three rounds the first epoch is over."""
    before = f"{SOURCE.replace('HAS_PLACE', str(has_place))}    loader = {LOADERS[kind]}"
    run = (
        new_run(script(before, given="state={'source': source}")).start().train(rounds).resume(lost=1).train().finish()
    )
    assert run.values("rows") == [[list(range(at, at + 4)) for at in range(4 * rank, 48, 8)] * 2 for rank in (0, 1)]
