"""Lists all that may leave a site with `data="own"`. The table in `docs/reference/own-data.md` repeats this list.

`SiteGate` takes each message apart into **subjects**. A subject must be listed here, and have the listed shape.

* `number`: any field of a line that is a single number. `field X`: the line's field X otherwise.
* `value X`: what the site publishes under the key X. `meeting X`: what a trainer brings to a meeting at the place X.
* `answer X`: the reply to another site that fetches the topic X.

N stands for any number in a key, a place or a topic.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from laconic import _work
from laconic._channel.channel import WITHHELD
from laconic._channel.missing_files import UNNAMED
from laconic._gate.shapes import (
    NONE,
    NOTHING,
    NUMBER,
    TEXT,
    Shape,
    chosen,
    dict_of,
    list_of,
    matching,
    numbers,
    one_of,
    record,
    satisfying,
    tensors,
    tuple_of,
)
from laconic._gate.shared import Shared

NAME = matching(r".{0,1000}")
WORD = matching(r"[\w ]{0,40}")
HASH = matching(r"[0-9a-f]{0,16}")
HASHES = dict_of(matching(r"\[[\d, ]*\] [0-9a-f]{1,20}"))  # each after its tensor's shape
NUMBERS = list_of(NUMBER)
PAIR = tuple_of(NUMBER, NUMBER)
FIGURES = dict_of(NUMBER)
EMPTY = record({})
REPORT = tuple_of(NAME, dict_of(PAIR))  # of `Figures`
SUMMARY = record(dict.fromkeys(["shape", "counts", "means", "squares"], NUMBERS))  # of `PooledStatistics`

SITE = record({"name": one_of(NONE, NAME), "weights": one_of(NUMBER, WORD), **numbers("rows", "steps", "batch_size")})
LOADERS = list_of(record({"rows": EMPTY}, others=NUMBER))

PLAN = record(
    {
        "loops": dict_of(tuple_of(NUMBER, WORD, NUMBER)),
        **dict.fromkeys(["files", "libraries"], EMPTY),
        **dict.fromkeys(["outputs", "accepted"], tuple_of()),
    },
    others=NUMBER,
)

COUNTERS: Shape = chosen(lambda _: one_of(NUMBER, WORD, list_of(COUNTERS), dict_of(COUNTERS)))
"""Nested counters of Laconic or Lightning, in which a script stores nothing."""

SETTINGS = record(
    {
        "params": NUMBERS,
        **dict.fromkeys(["betas", "eps", "etas", "step_sizes"], one_of(NUMBER, list_of(NUMBER, at_most=3))),
    },
    others=NUMBER,
)
"""Of an optimizer's group of parameters."""


class Kind(NamedTuple):
    what: str
    when: str
    shapes: Mapping[str, Shape]  # by subject


def kinds(shared: Shared) -> list[Kind]:
    weights, buffers = tensors(shared.weight_names), tensors(shared.buffer_names)
    sums = one_of(NUMBER, satisfying(lambda value: getattr(value, "shape", None) in shared.shapes_of_sums))
    return [
        Kind(
            "the first site's initial values of the shared parameters, and each site's updates of these parameters",
            "at the start, and in each round",
            {"vector": satisfying(shared.may_exchange)},
        ),
        Kind(
            "the means of the rows and columns of Adam's second moments, unless `share_moments=False`",
            "every few sync intervals",
            {"second moments": satisfying(lambda data: len(data) == shared.bytes_of_moments), "field weights": NUMBERS},
        ),
        Kind(
            "buffers that change and are not local, such as batch norm's statistics. Copies of shared tensors in an"
            " optimizer, or in an average of a Lightning callback",
            "when another machine needs them",
            {"buffers": buffers, "value frozen norms": buffers},
        ),
        Kind(
            "the model file, with the shared parameters and buffers",
            "when the run writes that file, and for `laconic fetch --model`",
            {"model file": weights},
        ),
        Kind(
            "the site's name, weight and batch size, its numbers of rows and batches, and a hash that finds a clone",
            "at the start",
            {
                "field site_name": NAME,
                "value sites": SITE,
                "value site": one_of(NONE, tuple_of(NUMBER)),
                "value arrival": record({"entry": SITE, "roster": one_of(NONE, list_of(SITE))}, others=NUMBER),
                "value loaders": LOADERS,
            },
        ),
        Kind(
            "with [`laconic.pooled_statistics`](#pooled-statistics), each column's count of values, mean and variance",
            "at the start. The pooled ones also when another site returns",
            {"value statistics N": record({"site": NAME, "own": SUMMARY, "pooled": SUMMARY})},
        ),
        Kind(
            "the names, types and shapes of shared tensors, and hashes of the shared buffers and frozen parameters",
            "at the start",
            {
                "field layers": list_of(record({"name": NAME, "shape": NUMBERS})),
                "field rows": tuple_of(),
                "field digest": HASH,
                "answer types": tuple_of(HASHES, dict_of(matching(r"torch\.\w+"))),
                "answer digests": record({"digests": HASHES, "values": EMPTY}),
                "question": record({"digests": HASHES}, others=NUMBER),
            },
        ),
        Kind(
            "the device, the version of PyTorch, and a hash of the machine's name",
            "at the start",
            {
                **dict.fromkeys(["field device", "field device_id", "field software"], NAME),
                "value start": record({"machine": HASH, "buffers": HASH, "dealt": NUMBER}),
            },
        ),
        Kind(
            "each GPU's name and id, its memory, and how much of that is in use",
            "throughout",
            {"field gpus": list_of(record({"name": NAME, "id": NAME, **numbers("usedBytes", "totalBytes")}))},
        ),
        Kind(
            "the learning rates, and the optimizers' numeric settings",
            "throughout",
            {
                "value settings": one_of(NONE, tuple_of(NUMBER, dict_of(NAME))),
                "value rates": dict_of(PAIR),
                "value schedules": dict_of(record({"pooled": NUMBERS, "stretched": list_of(PAIR)}, others=NUMBER)),
                "value first steps": record(
                    {"rates": NUMBERS, "positions": NUMBERS, "inputs": tuple_of(), "gradient": matching("")}
                ),
            },
        ),
        Kind(
            "five [sizes](bad-updates.md#what-is-measured), each a single number: of the updates, of the layers'"
            " inputs, of Adam's second moments, of batch norm's variances, and of the logged loss",
            "in each round, unless `screen=False`",
            {"field sizes": one_of(NONE, record({"step": NUMBER, "largest": FIGURES, "peaks": FIGURES}))},
        ),
        Kind(
            "the global step, the planned steps or epochs, timings, counts of steps and tokens,"
            " and the names of Laconic's requests",
            "throughout",
            {
                **dict.fromkeys(["field ask", "field copy", "field do", "field key", "field publish"], WORD),
                **dict.fromkeys(["field bad", "field counts", "field suspects"], NUMBERS),
                "field by_site": list_of(NUMBERS),
                "field work": matching("|".join(["", *_work.Name])),
                "field tally": FIGURES,
                "field skips": list_of(FIGURES),
                "value plan": one_of(NONE, PLAN),
                "value waiting": record({"pass": list_of(NUMBER, at_most=3)}, others=NUMBER),
                "meeting counts": list_of(NUMBER, at_most=2),
                "answer end": record(numbers("end")),
            },
        ),
        Kind(
            "figures: single numbers with their names, from `laconic.log`, `run.mean`, `evaluate` and a Trainer",
            "throughout",
            {
                "number": NUMBER,
                "field logged": dict_of(list_of(tuple_of(NUMBER, NUMBER, NUMBER))),
                "field site_note": record({"names": list_of(NAME), "rows": NUMBERS, "score": FIGURES}, others=NUMBER),
                "value meeting N N": record({"figures": REPORT, **numbers("here", "gives up")}),
                "meeting figures": REPORT,
                "meeting monitored": tuple_of(REPORT, dict_of(PAIR)),
                "meeting end": list_of(NUMBER, at_most=4),
            },
        ),
        Kind(
            "with Lightning, the [sums of a metric](#metrics) over the site's rows, such as a confusion matrix",
            "after an epoch or a validation",
            {"meeting epoch": sums, "meeting validation": sums},
        ),
        Kind(
            "the numbers in schedulers' states, a Trainer's counters, and the [common part of callbacks](#callbacks)",
            "when another site returns, and at an evaluation",
            {
                **dict.fromkeys(["answer moments", "answer older"], _state(shared)),
                "meeting decisions": tuple_of(NUMBER, _trainer(NOTHING)),
            },
        ),
        Kind(
            "the step of a Trainer's best checkpoint. Its shared parameters and buffers, if another site has lost them",
            "at the end",
            {
                **dict.fromkeys(["meeting best", "meeting best N"], tuple_of(NUMBER, list_of(NUMBER, at_most=5))),
                "answer best": weights,
                "answer best N": record(
                    {"state_dict": weights, "current_model_state": weights, **numbers("epoch", "global_step")}
                ),
            },
        ),
        Kind(
            "Laconic's own remarks, warnings and refusals, which may name tensors, classes, settings and folders",
            "when they occur",
            dict.fromkeys(
                [
                    "field damaged",
                    "field early",
                    "field lost_state",
                    "field remark",
                    "field understood",
                    "field unkept",
                    "field unsaved",
                    "field warning",
                    "refusal",
                ],
                TEXT,
            ),
        ),
        Kind(
            "the class of the script's error, without the text",
            "when the script fails",
            {"field error": matching(WITHHELD.format(r"\S+") + f"(?:{UNNAMED})?")},
        ),
    ]


def _state(shared: Shared) -> Shape:
    """What a returning site gets of a `SavedState`."""
    return record(
        {
            **numbers("left", "round", "taken", "unsent", "fragments", "surplus", "epoch"),
            **numbers("site", "site_steps", "worker", "newest_first", "frozen_norms", "averaging"),
            **dict.fromkeys(["position", "pace", "multiples", "groups"], COUNTERS),
            "sites": list_of(SITE),
            "peaks": FIGURES,
            "skips": list_of(FIGURES),
            "ties": PAIR,
            "loaders": LOADERS,
            "figures": dict_of(dict_of(one_of(NONE, PAIR))),
            "statistics": dict_of(SUMMARY),
            "requires_grad": NUMBERS,
            "scale": one_of(NONE, tuple_of(NUMBER, NUMBER, NUMBER, NUMBER)),
            "settings": dict_of(one_of(SETTINGS, list_of(SETTINGS))),
            "buffers": tensors(shared.buffer_names),
            "states": chosen(lambda _: _objects(shared)),
        }
    )


def _objects(shared: Shared) -> Shape:
    """Optimizers and schedulers are known by their states, because a script that resumes may not have made them yet."""
    optimizer = record({"state": EMPTY, "param_groups": list_of(SETTINGS)})
    schedule = _schedule(shared.groups())
    named = {name: _having({"param_groups": optimizer}, otherwise=schedule) for name in shared.objects.all}
    found = _having({"param_groups": optimizer, "last_epoch": schedule, "_schedulers": schedule})
    trainer = {"trainer": _trainer(schedule)} if shared.has_trainer else {}
    return record({**named, **trainer, **dict.fromkeys(shared.kept, NOTHING)}, others=found)


def _schedule(groups: int) -> Shape:
    """Single numbers, a number for each group of parameters, and what the schedulers of `torch.optim` have besides."""
    part = chosen(lambda _: one_of(NONE, schedule))
    schedule: Shape = record(
        {
            **dict.fromkeys(["base_lrs", "_last_lr", "milestones", "_milestones"], one_of(NUMBERS, FIGURES)),
            **dict.fromkeys(["mode", "threshold_mode", "scale_mode", "_anneal_func_type", "_anneal_strategy"], WORD),
            "_schedule_phases": list_of(dict_of(one_of(NUMBER, WORD))),
            "_schedulers": list_of(part),
            "lr_lambdas": list_of(part),
            "_scale_fn_custom": part,
        },
        others=one_of(NUMBER, list_of(NUMBER, at_most=groups), _having({"last_epoch": part})),
    )
    return schedule


def _trainer(schedule: Shape) -> Shape:
    """Of Hugging Face or Lightning. `decisions` has the common part of the callbacks' states."""
    return record(
        {
            **numbers("stopping", "batches"),
            **dict.fromkeys(["next", "stream", "loss", "counted"], PAIR),
            **dict.fromkeys(["state", "passed", "monitored", "owed"], FIGURES),
            "counters": COUNTERS,
            "best": one_of(NUMBER, NUMBERS),
            "decisions": dict_of(record({"scores": NUMBERS, "scheduler_state": one_of(NONE, schedule)}, others=NUMBER)),
        }
    )


def _having(shapes: Mapping[str, Shape], otherwise: Shape = NOTHING) -> Shape:
    """The shape of the first of these keys that a dict has."""

    def choose(value: Any) -> Shape:
        keys = value if isinstance(value, Mapping) else ()
        return next((shape for key, shape in shapes.items() if key in keys), otherwise)

    return chosen(choose)
