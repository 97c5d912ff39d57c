"""(laconic logs --numbers --follow && echo end) | python to_wandb.py"""

import itertools
import json
import sys

import wandb


def rows():
    for line in sys.stdin:
        if line.strip() == "end":
            return
        yield json.loads(line)
    sys.exit("The input lacks its last line, `end`, so the curves may be incomplete.")


with wandb.init() as run:
    run.define_metric("*", step_metric="laconic_step")  # W&B would drop a point whose own step goes back.
    for (_, step), same_step in itertools.groupby(rows(), lambda row: (row["time_s"], row["step"])):
        values = {}
        for row in same_step:
            for name, value in row["numbers"].items():
                values.setdefault(name, []).append(float(value))
        run.log({"laconic_step": step, **{name: sum(each) / len(each) for name, each in values.items()}})
