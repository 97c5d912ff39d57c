"""How long a round takes on slow links, beside PyTorch's all-reduce over gloo: two workers and a network of 784, HIDDEN
and 10 units.

The hosts are network namespaces (network.sh; root), a link's rate is limited both ways. For each link and size it
prints the milliseconds of a step by gloo, of Laconic's dense SGD, and of DoubleSqueeze with Top-1 % and with QSGD both
ways, as after the first minute of a run.

usage: links.py RATE... [--hidden 256 1258], with rates such as 100mbit and 1gbit. LACONIC_PYTHON is a Python with
    PyTorch.
"""

import argparse
import os
import pathlib
import subprocess
import tempfile
import time

from rig.members import NETWORK, Member, gloo_environment, inside, laconic, limit, rows
from rig.paths import LACONIC

PYTHON = os.environ.get("LACONIC_PYTHON", "python3")
SERVER = "10.99.0.10:2900"
HOSTS = range(3)  # the server, and the workers
WARM = 3000  # rounds: a JVM goes on compiling for a minute
TOP = "{ type = top-k, ratio = 0.01 }"
QSGD = "{ type = qsgd, levels = 64, unbiased = false, blocks = layers }"
METHODS = {
    "dense SGD": "method { type = sgd, step = 0.1 }",
    "Top-1 %": f"method {{ type = double-squeeze, step = 0.1, up {TOP}, down {TOP} }}",
    "QSGD": f"method {{ type = double-squeeze, step = 0.1, up {QSGD}, down {QSGD} }}",
}
GLOO = """
import sys, time, torch, torch.distributed as dist
hidden, rounds = int(sys.argv[1]), int(sys.argv[2])
torch.set_num_threads(1)
dist.init_process_group("gloo")
model = torch.nn.Sequential(torch.nn.Linear(784, hidden), torch.nn.ReLU(), torch.nn.Linear(hidden, 10))
parts = list(model.parameters())
whole = torch.zeros(sum(part.numel() for part in parts))
images, labels = torch.randn(20000, 784), torch.randint(10, (20000,))
for step in range(rounds):
    if step == rounds // 2:
        began = time.perf_counter()
    batch = torch.randint(20000, (64,))
    model.zero_grad(set_to_none=False)
    torch.nn.functional.cross_entropy(model(images[batch]), labels[batch]).backward()
    torch.cat([part.grad.view(-1) for part in parts], out=whole)
    dist.all_reduce(whole)
    for part, mean in zip(parts, whole.split([part.numel() for part in parts])):
        part.data.sub_(mean.view_as(part), alpha=0.05)
if dist.get_rank() == 0:
    print(1000 * (time.perf_counter() - began) / (rounds - rounds // 2))
dist.barrier()
dist.destroy_process_group()
"""


def gloo(hidden, rounds):
    trainers = [
        subprocess.Popen(
            [*inside(host), PYTHON, "-c", GLOO, str(hidden), str(rounds)],
            stdout=subprocess.PIPE,
            text=True,
            env=gloo_environment(host - 1, 2),
        )
        for host in HOSTS[1:]
    ]
    said = [trainer.communicate()[0] for trainer in trainers]
    if any(trainer.returncode for trainer in trainers):
        raise SystemExit(f"{PYTHON} could not train by gloo; LACONIC_PYTHON names a Python with PyTorch")
    return float(said[0].split()[-1])


def seconds(options, hidden, method, rounds):
    """What the server's clock says at the end of a run."""
    out = pathlib.Path(tempfile.mkdtemp(dir=options.out)) / "run"
    experiment = out.with_suffix(".conf")
    experiment.write_text(f"""
        workers = 2, optimum = none, evaluate.every = 1000000, stop.rounds = {rounds}
        problem {{ type = mlp, hidden = [{hidden}], batch = 64 }}
        problem.data {{ type = synthetic, rows = 20000, features = 784 }}
        {method}""")
    ended = laconic(options, "submit", experiment, "--cluster", SERVER, "--members", 2, "--out", out, "--quiet")
    if ended.returncode:
        raise SystemExit(ended.stderr)
    return float(rows(out / "rounds.csv")[-1]["time_s"])


def measured(options, hidden, method, rounds):
    """Milliseconds of a round, without those in which a run begins."""
    return (
        1000 * (seconds(options, hidden, method, 4 * rounds) - seconds(options, hidden, method, rounds)) / (3 * rounds)
    )


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("rates", nargs="+", metavar="RATE")
    parser.add_argument("--hidden", type=int, nargs="+", default=[256, 1258])
    options = parser.parse_args()
    options.laconic = " ".join([*inside(0), LACONIC])
    options.out = pathlib.Path(tempfile.mkdtemp(prefix="laconic-links-"))
    subprocess.run([NETWORK, "up", "2"], check=True)
    members = [
        Member(
            role + str(host),
            role,
            {
                "HOST": SERVER.replace("0.10:2900", f"0.1{host}"),
                "PORT": 2900,
                "SEEDS": SERVER,
                "PLAINTEXT": "on",
                "METRICS_ENABLED": "off",
                "STATE": "",
            },
            argparse.Namespace(laconic=LACONIC, out=options.out),
            "-Xmx1500m",
            inside(host),
        )
        for host, role in zip(HOSTS, ("server", "worker", "worker"))
    ]
    try:
        for member in members:
            member.start()
        time.sleep(10)
        limit("10gbit")
        for method in METHODS.values():
            seconds(options, 256, method, WARM)
        print(f"{'link':>8} {'d':>9} {'gloo':>9}" + "".join(f"{name:>12}" for name in METHODS), flush=True)
        for rate in options.rates:
            limit(rate)
            for hidden in options.hidden:
                d = 795 * hidden + 10
                print(f"{rate:>8} {d:9} {gloo(hidden, 100):9.1f}", end="", flush=True)
                for name, method in METHODS.items():
                    long = 10 if name == "dense SGD" else 400 if hidden <= 256 else 60
                    print(f"{measured(options, hidden, method, long):12.1f}", end="", flush=True)
                print(flush=True)
    finally:
        for member in members:
            member.kill()
        subprocess.run([NETWORK, "down"], check=True)


if __name__ == "__main__":
    main()
