#!/usr/bin/env bash
# Fine-tunes all of DistilGPT2: alone, with all-reduce, and by token.
#
# usage: pretrained.sh OUT TEXT TEXT... [OPTIONS]     --help lists the options.
# It needs Linux, root, 4 GB for each text, and a LACONIC_PYTHON with PyTorch and transformers.
set -euo pipefail

lab=$(cd -P -- "$(dirname -- "$0")" && pwd)
PYTHONPATH=$lab${PYTHONPATH:+:$PYTHONPATH} exec "${LACONIC_PYTHON:-python3}" "$lab/pretrained/main.py" "$@"
