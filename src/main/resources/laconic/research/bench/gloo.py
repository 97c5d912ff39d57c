"""Rounds of workers that add up their gradients with PyTorch's all-reduce over gloo.

Prints the milliseconds of a round, and of its all-reduce alone: the means of the second half, as `bench peers` takes
them.
"""

import sys
import time

import torch
import torch.distributed as dist
import torch.multiprocessing as mp


def work(case, n):
    if case.startswith("vector"):
        c = torch.randn(int(float(case.split("-")[1])))
        x, g = torch.zeros_like(c), torch.zeros_like(c)

        def step():
            torch.sub(x, c, out=g)
            dist.all_reduce(g)
            x.sub_(g, alpha=0.01 / n)

        return step
    if case == "logistic":
        rows, y, w = torch.randn(32562 // n, 123), torch.randn(32562 // n).sign(), torch.zeros(123)

        def step():
            g = -(rows.t() @ (y * torch.sigmoid(-y * (rows @ w)))) / len(y)
            dist.all_reduce(g)
            w.sub_(g, alpha=0.01 / n)

        return step
    model = torch.nn.Sequential(torch.nn.Linear(784, 256), torch.nn.ReLU(), torch.nn.Linear(256, 10))
    rows, y = torch.randn(10000, 784), torch.randint(10, (10000,))

    def step():
        batch = torch.randint(10000, (64,))
        model.zero_grad()
        torch.nn.functional.cross_entropy(model(rows[batch]), y[batch]).backward()
        for p in model.parameters():
            dist.all_reduce(p.grad)
            p.data.sub_(p.grad, alpha=0.01 / n)

    return step


def mean(step, rounds):
    for _ in range(rounds // 2):
        step()
    began = time.perf_counter()
    for _ in range(rounds // 2):
        step()
    return 1000 * (time.perf_counter() - began) / (rounds // 2)


def run(rank, n, case, d, rounds, store):
    torch.set_num_threads(1)
    dist.init_process_group("gloo", init_method="file://" + store, rank=rank, world_size=n)
    whole, bare = mean(work(case, n), rounds), torch.zeros(d)
    alone = mean(lambda: dist.all_reduce(bare), rounds)
    if rank == 0:
        print(whole, alone)
    dist.barrier()
    dist.destroy_process_group()


if __name__ == "__main__":
    n, case, d, rounds, store = sys.argv[1:]
    mp.spawn(run, args=(int(n), case, int(d), int(rounds), store), nprocs=int(n))
