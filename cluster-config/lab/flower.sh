#!/usr/bin/env bash
# Races Laconic against Flower on four sites with different classes.
#
# usage: flower.sh DATA OUT [OPTIONS]     --help lists the options. It needs Linux, root, and a LACONIC_PYTHON with PyTorch, safetensors, flwr and matplotlib.
set -euo pipefail

export FLWR_TELEMETRY_ENABLED=0 FLWR_DISABLE_UPDATE_CHECK=1 OMP_NUM_THREADS=1
lab=$(cd -P -- "$(dirname -- "$0")" && pwd)
PYTHONPATH=$lab:$lab/flower${PYTHONPATH:+:$PYTHONPATH} exec "${LACONIC_PYTHON:-python3}" "$lab/flower/main.py" "$@"
