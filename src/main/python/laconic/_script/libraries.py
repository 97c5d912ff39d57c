"""Finds the versions of the libraries with which a script computes."""

from __future__ import annotations

import ast
import os
import re
import sys
from contextlib import suppress

from laconic._script import source

MAIN = "torch", "transformers", "tokenizers", "accelerate", "peft"
"""These count also if only another library has imported them."""

HARMLESS = re.compile(
    "laconic|tqdm|rich|loguru|wandb|mlflow|tensorboardX?|comet_ml|clearml|neptune|aim|matplotlib|seaborn|plotly|yaml"
    "|tomli?|omegaconf|hydra|click|typer|fire|dotenv|requests|boto3|psutil|packaging|huggingface_hub|safetensors"
)
"""These show, log, configure or fetch, and compute nothing."""

OLDEST_TORCH = 2, 11


def torch_refusal(version: str) -> str | None:
    """None for a supported version of PyTorch."""
    if tuple(map(int, re.findall(r"\d+", version)[:2])) >= OLDEST_TORCH:
        return None
    oldest = ".".join(map(str, OLDEST_TORCH))
    return f'Laconic needs PyTorch {oldest} or newer, and this Python has {version}: pip install "torch>={oldest}"'


def versions() -> dict[str, str]:
    """Of `MAIN`, and of the packages that the script's files import. The build, such as +cu121, is left out."""
    script = getattr(sys.modules["__main__"], "__file__", None) or ""
    found = {}
    for name in sorted(each for each in {*MAIN, *_imported(script)} if not HARMLESS.fullmatch(each)):
        with suppress(Exception):  # A lazy module may raise anything, and most modules have no version.
            module = sys.modules[name]
            if not _is_standard(module.__file__ or "") and (release := re.match(r"\d+(\.\d+)*", module.__version__)):
                found[name] = release[0]
    return found


def _imported(script: str) -> set[str]:
    names: set[str] = set()
    for node in (each for file in source.files_of(script) for each in ast.walk(source.tree(file))):
        if isinstance(node, ast.Import):
            names.update(each.name for each in node.names)
        elif isinstance(node, ast.ImportFrom) and not node.level:
            names.add(node.module or "")
    return {name.partition(".")[0] for name in names}


def _is_standard(file: str) -> bool:
    return file.startswith(os.path.dirname(os.__file__)) and "-packages" not in file
