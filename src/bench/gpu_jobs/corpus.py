"""Makes a corpus of the Python sources that are installed beside PyTorch, so that no text must travel."""

from __future__ import annotations

import random
from pathlib import Path

import numpy as np
import torch
from tokenizers import ByteLevelBPETokenizer

from gpu_jobs.part import Part

WORDS, TINY_WORDS = 49152, 512
HELD_OUT_FILES = 100
TOKENIZER_FILES = 500


def make(part: Part, megabytes: int) -> list[str]:
    """Writes the tokens as uint16, in train.bin and test.bin. Returns the scripts' options for them."""
    words, folder = TINY_WORDS if part.is_tiny else WORDS, part.folder / "corpus"
    texts = _texts(0 if part.is_tiny else megabytes)
    tokenizer = ByteLevelBPETokenizer()
    tokenizer.train_from_iterator(texts[HELD_OUT_FILES:][:TOKENIZER_FILES], words, show_progress=False)
    folder.mkdir()
    for name, some in ("test", texts[:HELD_OUT_FILES]), ("train", texts[HELD_OUT_FILES:]):
        tokens = np.concatenate([np.array(each.ids, np.uint16) for each in tokenizer.encode_batch(some)])
        tokens.tofile(folder / f"{name}.bin")
    part.say(f"the corpus has {len(tokens) / 1e6:.1f} million tokens")
    return [f"--corpus={folder}", f"--words={words}"]


def _texts(megabytes: int) -> list[str]:
    """Distinct files in a fixed order: at least so many bytes, and twice the held-out files."""
    files = sorted(Path(torch.__file__).parents[1].rglob("*.py"))
    random.Random(0).shuffle(files)
    texts: dict[str, None] = {}
    size = 0
    for file in files:
        if 500 < file.stat().st_size < 100_000 and (text := file.read_text(errors="replace")) not in texts:
            texts[text] = None
            size += len(text)
        if size > megabytes * 1e6 and len(texts) >= 2 * HELD_OUT_FILES:
            break
    return list(texts)
