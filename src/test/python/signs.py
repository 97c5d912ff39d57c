"""The fake JVM's messages of signs, and their file of bits. `BitsMergeTest` in the Java sources tests the real ones."""

import numpy as np

ROW = 256


def _rows(values):
    return np.pad(values, (0, -len(values) % ROW)).reshape(-1, ROW)


def compressed(values):
    """Each entry's sign times its block's mean magnitude, in bfloat16. A zero stays zero."""
    rows = _rows(values)
    means = np.abs(rows).sum(1) / np.maximum(1, np.count_nonzero(rows, axis=1))
    scales = (means.astype(np.float32).view(np.uint32) & 0xFFFF0000).view(np.float32)
    return (np.sign(rows) * scales[:, None]).reshape(-1)[: len(values)]


def write(path, sums):
    """Returns the field `bits`. sums: for each batch its span, and the `compressed` vectors that it adds."""
    batches = []
    with open(path, "wb") as file:
        for span, terms in sums:
            cells = np.concatenate([_rows(each) for each in terms])
            masked = np.flatnonzero(~cells.all(1) & cells.any(1))
            sizes = {"at": file.tell(), "rows": len(cells) // len(terms), "masks": len(masked)}
            batches.append({**sizes, "layers": [(1.0, 1)] * len(terms), "spans": [(*span, 0)], "products": []})
            file.write(masked.astype("<i8"))
            file.write(np.packbits(np.concatenate([cells[masked] != 0, cells < 0]), bitorder="little"))
            file.write((np.abs(cells).max(1).view(np.uint32) >> 16).astype("<u2"))
            file.write(bytes(-file.tell() % 8))
    return {"path": path, "batches": batches}
