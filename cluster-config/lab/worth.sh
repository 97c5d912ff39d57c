#!/usr/bin/env bash
# Says what machines are worth: trains a small GPT alone, with all-reduce, and by token, and plots loss against time. docs/guide/measurements.md has the result.
#
# usage: worth.sh TEXT OUT [OPTIONS]     --help lists the options. It needs Linux, root, and a LACONIC_PYTHON with PyTorch and safetensors.
set -euo pipefail

lab=$(cd -P -- "$(dirname -- "$0")" && pwd)
PYTHONPATH=$lab:$lab/letters${PYTHONPATH:+:$PYTHONPATH} exec "${LACONIC_PYTHON:-python3}" "$lab/worth/main.py" "$@"
