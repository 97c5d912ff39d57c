"""Prints as JSON what a tracker has stored in the current folder, as the tracker's own code reads it.

Its argument is the tracker. The result has each run's state, and by name its points of a step and a value.
"""

import json
import subprocess
import sys


def of_wandb():
    def ask(*words):
        return json.loads(subprocess.check_output([sys.executable, "-m", "wandb", "leet", *words]))

    for run in ask("runs", "wandb")["runs"]:
        history = ask("history", run["file"], "--keys", "*", "--limit", "1000")
        axes = {name: axis for name, axis in history["axes"].items() if name != axis}
        rows = history["rows"]
        curves = {name: [(row[axes[name]], float(row[name])) for row in rows if name in row] for name in axes}
        yield run["state"], curves


def of_mlflow():
    import mlflow

    client = mlflow.MlflowClient()
    for run in client.search_runs([each.experiment_id for each in client.search_experiments()]):
        histories = {name: client.get_metric_history(run.info.run_id, name) for name in run.data.metrics}
        curves = {name: [(each.step, each.value) for each in history] for name, history in histories.items()}
        yield run.info.status.lower(), curves


def of_tensorboard():
    from tensorboard.backend.event_processing.event_accumulator import EventAccumulator

    events = EventAccumulator(".").Reload()
    names = events.Tags()["scalars"]
    yield "", {name: [(each.step, each.value) for each in events.Scalars(name)] for name in names}


if __name__ == "__main__":
    read = {"wandb": of_wandb, "mlflow": of_mlflow, "tensorboard": of_tensorboard}[sys.argv[1]]
    print(json.dumps(list(read())))
