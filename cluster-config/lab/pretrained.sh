#!/usr/bin/env bash
# Fine-tunes all of DistilGPT2: alone, with all-reduce, and by token.
#
# usage: pretrained.sh OUT TEXT TEXT... [OPTIONS]     --help lists the options.
# It needs Linux, root, 4 GB of memory for each text, and a LACONIC_PYTHON with PyTorch and transformers.
set -euo pipefail

lab=$(cd -P -- "$(dirname -- "$0")" && pwd)
python=${LACONIC_PYTHON:-python3}
if ! "$python" -c 'import torch, transformers' 2>/dev/null; then
    echo "pretrained.sh: $python lacks PyTorch or transformers; set LACONIC_PYTHON to a Python that has both" >&2
    exit 2
fi
PYTHONPATH=$lab${PYTHONPATH:+:$PYTHONPATH} exec "$python" "$lab/pretrained/main.py" "$@"
