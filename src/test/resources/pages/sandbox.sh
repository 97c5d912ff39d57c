#!/usr/bin/env bash
# usage: sandbox.sh COMMANDS   in a new network, runs a page's commands as a reader types them, in the folder where this is called
set -emo pipefail

# The network gets the addresses that the pages name, and has no way out.
routes=$(ip route show table all)
if [[ -n $routes ]]; then
    echo "this network is not new"
    exit 1
fi
ip link set lo up
for address in 10.0.0.1 10.0.0.2 10.0.0.9; do
    ip address add "$address/32" dev lo
done
ip route replace local 10.0.0.1 dev lo src 10.0.0.9 table local # Who calls 10.0.0.1 is 10.0.0.9.
routes=$(ip route show table all)
if grep -v ' dev lo ' <<<"$routes"; then
    echo "this network has a way out"
    exit 1
fi

tests=$PROJECT/src/test/resources
export PATH=$PWD:$PATH FAILURES=$PWD/failures
cp -r "$PROJECT"/{cluster-config,docs,LICENSE} "$tests/pages/laconic" .
cp "$tests/data/iris.csv" mine.csv
cp "$tests/data/windows.txt" a9a
mkdir runs
cp -r "$tests/released/4b8f47a/interrupted/mcm" runs/mine-20260101-120000
sed -E -i -f "$tests/pages/changes.sed" "$1" ./*.conf train.py
commands=$(<"$1")
[[ -n $commands ]] || exit 77

curl() { command curl --no-progress-meter --fail "$@"; }
python() { PYTHONPATH=$PROJECT/src/main/python ${LACONIC_PYTHON:-python3} "$@"; }
token() { grep --max-count=1 --only-matching 'lac1_\S*' <(tail --quiet --lines=+1 -F invited 2>/dev/null); }
number() { curl http://127.0.0.1:2580/runs | grep -o '[0-9a-f]\{16\}'; }

# The reader also has the cluster of permanent-cluster.md, and a run there whose client was interrupted before it began.
if [[ $commands =~ 127.0.0.1:(2551|2580|9551) && ! $commands =~ \ (node|join)\  ]]; then
    LACONIC_HTTP_PORT=2580 laconic node --config cluster-config/server.conf &
    if [[ $commands == *runs/first-20260101-120000* ]]; then
        coproc laconic submit first.conf --set name=before --cluster 127.0.0.1:2551 --out runs/first-20260101-120000
        client=$COPROC_PID
        read -r <&"${COPROC[0]}"
        kill -INT -- "-$client"
        wait "$client" || rm "$FAILURES"
    fi
    for worker in 1 2; do
        LACONIC_METRICS_PORT=956$worker laconic node --config cluster-config/worker.conf &
    done
    laconic runs --cluster 127.0.0.1:2551
fi
if [[ $commands == *laconic_example.py* && $commands != *--example* ]]; then # An earlier command of the page has written it.
    cp "$PROJECT/src/main/resources/example/laconic_example.py" laconic_example.py
fi
if [[ $commands == *laconic.jar* ]]; then
    jar --create --file laconic.jar -C "$PROGRAM" .
fi
if [[ $commands == *../../../laconic* ]]; then
    cd docs/examples/own-parts
fi

set -x
. "$1"
{ set +x; } 2>/dev/null
if [[ -e $FAILURES ]]; then
    cat "$FAILURES"
    exit 1
fi
