#!/usr/bin/env bash
# Races Laconic against PyTorch's answers to slow links: the same network, data and start, on four hosts.
# The hosts are network namespaces (network.sh; root), a link's rate is limited both ways. docs/guide/measurements.md has what came of it.
#
# usage: race.sh [--kill] DATA [OUT]
#   DATA    the folder of Fashion-MNIST: /usr/share/datasets/fashion-mnist of Debian's dataset-fashion-mnist
#   OUT     where table, figure and logs go; else a new temporary folder. What a former call has left there stands in them, too
#   --kill  instead of the race: all processes of one host are killed in the middle
#
# LACONIC_PYTHON is a Python with PyTorch. RATES="20mbit 100mbit 1gbit 10gbit" and ONLY="ddp local" choose a part of the race.
# SEED=7 is for trying settings; the race has seed 1.
set -euo pipefail

here=$(cd -- "$(dirname -- "$0")" && pwd)
kill=()
if [[ ${1:-} == --kill ]]; then
    kill=(--kill)
    shift
fi
[[ -f ${1:-}/train-images-idx3-ubyte.gz ]] || { sed -n '2,12s/^# \{0,1\}//p' "$0" >&2; exit 2; }
data=$(cd -- "$1" && pwd)
out=${2:-$(mktemp -d)}

"$here/network.sh" up 4
trap '"$here/network.sh" down' EXIT
# shellcheck disable=SC2086
"${LACONIC_PYTHON:-python3}" "$here/race/race.py" "$data" "$out" ${RATES:-20mbit 100mbit 1gbit 10gbit} ${kill[@]+"${kill[@]}"} ${ONLY:+--only $ONLY}
[[ -n ${kill[*]} ]] || "${LACONIC_PYTHON:-python3}" "$here/race/results.py" "$out"
