"""Writes the files of this directory and prints the losses that DataFilesTest expects, with NumPy alone.

python3 reference.py [a9a.txt.gz]
"""

import gzip
import os
import sys

import numpy as np

HERE = os.path.dirname(os.path.abspath(__file__))


def descend(losses, gradients, start, step, rounds=50):
    """The loss after gradient descent on the mean of the workers' functions."""
    x = start
    for _ in range(rounds):
        x = x - step * np.mean([g(x) for g in gradients], axis=0)
    return np.mean([f(x) for f in losses])


def logistic(rows, signs, workers, step, l2):
    parts = list(zip(np.array_split(rows, workers), np.array_split(signs, workers)))
    losses = [lambda x, a=a, y=y: np.mean(np.logaddexp(0, -y * (a @ x))) + l2 / 2 * x @ x for a, y in parts]
    gradients = [lambda x, a=a, y=y: -a.T @ (y / (1 + np.exp(y * (a @ x)))) / len(y) + l2 * x for a, y in parts]
    return descend(losses, gradients, np.zeros(rows.shape[1]), step)


def squares(rows, targets, workers, step):
    parts = list(zip(np.array_split(rows, workers), np.array_split(targets, workers)))
    losses = [lambda x, a=a, y=y: np.mean((a @ x - y) ** 2) for a, y in parts]
    gradients = [lambda x, a=a, y=y: 2 * a.T @ (a @ x - y) / len(y) for a, y in parts]
    return descend(losses, gradients, np.zeros(rows.shape[1]), step)


def softmax(rows, classes, count, workers, step):
    rows = np.hstack([rows, np.ones((len(rows), 1))])
    parts = list(zip(np.array_split(rows, workers), np.array_split(np.eye(count)[classes], workers)))

    def log_shares(a, x):
        scores = a @ x
        most = scores.max(axis=1, keepdims=True)
        return scores - most - np.log(np.exp(scores - most).sum(axis=1, keepdims=True))

    losses = [lambda x, a=a, y=y: -np.mean((y * log_shares(a, x)).sum(axis=1)) for a, y in parts]
    gradients = [lambda x, a=a, y=y: a.T @ (np.exp(log_shares(a, x)) - y) / len(y) for a, y in parts]
    return descend(losses, gradients, np.zeros((rows.shape[1], count)), step)


def libsvm(lines, first):
    """Dense rows and labels."""
    entries = [line.split() for line in lines]
    pairs = [[pair.split(":") for pair in each[1:]] for each in entries]
    rows = np.zeros((len(entries), 1 - first + max(int(i) for each in pairs for i, _ in each)))
    for row, each in zip(rows, pairs):
        for i, value in each:
            row[int(i) - first] = float(value)
    return rows, np.array([float(each[0]) for each in entries])


random = np.random.default_rng(1)
x = random.normal(size=(120, 6))
y = (x @ random.normal(size=6) + random.normal(size=120) > 0).astype(int)
with open(os.path.join(HERE, "windows.txt"), "w", encoding="utf-8-sig", newline="\r\n") as file:
    file.writelines(
        f"{label + 1} " + " ".join(f"{j}:{v!r}" for j, v in enumerate(row.tolist()) if abs(v) > 0.3) + "\n"
        for row, label in zip(x, y)
    )
np.savez_compressed(os.path.join(HERE, "arrays.npz"), X=np.asfortranarray(x), y=x @ np.arange(6) + 1)

# What NpzTest reads: the numbers 0 to 23 in many kinds of arrays, odd numbers beside their float64, and labels.
count = np.arange(24).reshape(4, 2, 3)
kinds = {kind: count.astype(kind) for kind in ("f2", "f4", "f8", "i1", "i2", "i4", "i8", "u1", "u2", "u4", "u8")}
kinds |= {"big-endian": count.astype(">f4"), "fortran": np.asfortranarray(count), "objects": count.astype(object)}
halves = np.array([1 / 3, -1e-7, 65504, -0.0, 6.1e-5, 2]).astype("f2").reshape(2, 3)
longs = np.array([2**64 - 1, 2**63 + 1025, 2**63 + 1024, 2**53 + 1, 7, 0], "u8").reshape(2, 3)
words = np.array(["rosé", "lily", "rosé", "数"])
np.savez_compressed(
    os.path.join(HERE, "kinds.npz"),
    **kinds,
    **{"halves": halves, "halves-f8": halves.astype(float), "longs": longs, "longs-f8": longs.astype(float)},
    **{"two": np.array([0, 1]), "numbers": np.array([2, 0, 2, 1]), "one-hot": np.eye(3)[[2, 0, 2, 1]]},
    words=words,
    bytes=np.char.encode(words, "utf-8"),
    digits=np.array(["2", "0", "2", "1"]),
)

with open(os.path.join(HERE, "windows.txt"), encoding="utf-8-sig") as file:
    rows, labels = libsvm(file, 0)
print("windows.txt", repr(logistic(rows, np.where(labels == 1, -1, 1), 3, 0.5, 0.01)))
arrays = np.load(os.path.join(HERE, "arrays.npz"))
print("arrays.npz", repr(squares(arrays["X"], arrays["y"], 4, 0.01)))
iris = np.loadtxt(os.path.join(HERE, "iris.csv"), delimiter=",", skiprows=1)
print("iris.csv", repr(softmax(iris[:, :4], iris[:, 4].astype(int), 3, 4, 0.1)))
if len(sys.argv) > 1:
    with gzip.open(sys.argv[1], "rt") as file:
        rows, labels = libsvm(file, 1)
    print("a9a", repr(logistic(rows, labels, 20, 0.5, 0.001)))
