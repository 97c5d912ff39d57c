#!/usr/bin/env bash
# Sets a ring of peers beside a server, on the task of worth.sh. docs/reference/gossip.md has the result.
#
# usage: gossip.sh TEXT OUT     It needs Linux, root, and a LACONIC_PYTHON with PyTorch and safetensors.
set -euo pipefail

lab=$(cd -P -- "$(dirname -- "$0")" && pwd)
PYTHONPATH=$lab:$lab/letters${PYTHONPATH:+:$PYTHONPATH} exec "${LACONIC_PYTHON:-python3}" "$lab/worth/gossip.py" "$@"
