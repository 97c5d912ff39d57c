#!/usr/bin/env bash
# Races Laconic against PyTorch's answers to slow links: seconds until four hosts have trained a small GPT to a test loss.
# The hosts are network namespaces (root), and several calls can run at once. docs/guide/measurements.md has the result.
#
# usage: letters.sh race TEXT OUT                                  all runs of letters/plan.py that OUT lacks, then the results
#        letters.sh run TEXT OUT SIDE LINK SEED STEPS [OPTIONS]    one run with a budget of STEPS
#        letters.sh reach TEXT OUT SIDE LINK SEED STEPS [OPTIONS]  runs with other budgets, too, until the time to the target is known
#        letters.sh results OUT                                    table and figure of what is in OUT
#   TEXT   the race has Tiny Shakespeare: data/tinyshakespeare/input.txt of github.com/karpathy/char-rnn
#   OUT    gets a JSON file for each run, and a folder with its logs and Laconic's run directory
#   SIDE   laconic, blocking or overlapped (local SGD), power-sgd, torchft
#   LINK   0.04, 0.2 or 2 bits for each parameter and step; 0.2-unequal has hosts of four speeds; free has no limit and no padding
#   SEED   the race has 1, 2 and 3, tuning 7; 0 is for short runs that time an exchange
#   --set KEY=VALUE    a key of Laconic's experiment, or a rival's setting, as the head of its file in letters/ lists them
#   --name NAME        the row for settings of Laconic; without settings it takes its automatic ones
#                      with one-port, only the first host opens a port
#   --timeout SECONDS  from the first step to the final model, by default 1800
#
# LACONIC_PYTHON is a Python with PyTorch; for torchft also with torchft==0.2.0 and 'opentelemetry-sdk<1.40'.
# LACONIC is the launcher, by default that of these sources.
set -euo pipefail

[[ $# -ge 2 ]] || { sed -n '2,20s/^# \{0,1\}//p' "$0" >&2; exit 2; }
lab=$(cd -P -- "$(dirname -- "$0")" && pwd)
PYTHONPATH=$lab${PYTHONPATH:+:$PYTHONPATH} exec "${LACONIC_PYTHON:-python3}" "$lab/letters/main.py" "$@"
