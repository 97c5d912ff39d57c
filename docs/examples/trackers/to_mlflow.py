"""(laconic logs --numbers --follow && echo end) | python to_mlflow.py"""

import itertools
import json
import re
import sys

import mlflow


def rows():
    for line in sys.stdin:
        if line.strip() == "end":
            return
        yield json.loads(line)
    sys.exit("The input lacks its last line, `end`, so the curves may be incomplete.")


with mlflow.start_run():
    for (_, step), same_step in itertools.groupby(rows(), lambda row: (row["time_s"], row["step"])):
        values = {}
        for row in same_step:
            for name, value in row["numbers"].items():
                allowed_name = re.sub(r"[^\w/. -]", "_", name)
                values.setdefault(allowed_name, []).append(float(value))
        mlflow.log_metrics({name: sum(each) / len(each) for name, each in values.items()}, step=step)
