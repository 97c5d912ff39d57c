#!/usr/bin/env bash
# Upgrades a permanent cluster from the last release by a restart, in the middle of a run. The run must end with the digest that
# `laconic run` gives, and each release must refuse the other. Builds the last release from the repository's history, once, in the user's cache.
#
#   upgrade.sh [DIR]        # logs and run directories go to DIR; else to a new temporary directory
#
# PORT (2841) is the server's. OLD names a checkout of the last release. Without OLD, it needs Maven and a clone with its history.
set -euo pipefail

last=88ec26c3 # the commit of the last release
here=$(cd -P -- "$(dirname -- "$0")" && pwd)
root=$(cd -- "$here/../../../.." && pwd)
old=${OLD:-${XDG_CACHE_HOME:-$HOME/.cache}/laconic/releases/$last}
out=${1:-$(mktemp -d)}
cluster=127.0.0.1:${PORT:-2841}
rounds=600
mkdir -p -- "$out"

fail() {
    echo "$1; see $out" >&2
    exit 1
}

if [[ -z ${OLD:-} && ! -x $old/laconic ]]; then
    git -C "$root" cat-file -e "$last^{commit}" 2>/dev/null \
        || { echo "this clone has no commit $last; git fetch --unshallow gets the history" >&2; exit 2; }
    mkdir -p -- "$old/.mvn"
    git -C "$root" archive "$last" | tar -x -C "$old"
    # These sources are no checkout, so Maven would take the commit of the one around them.
    printf '%s\n' -Dmaven.gitcommitid.skip=true "-Dgit.commit.id.abbrev=$last" >>"$old/.mvn/maven.config"
fi
[[ $("$old/laconic" --version) == *"(${last:0:7}"* ]] || { echo "$old is no build of $last" >&2; exit 1; }

export LACONIC_SEEDS=$cluster LACONIC_STATE=$out/state LACONIC_METRICS_ENABLED=off
# Members that live for a minute start sooner this way.
export JDK_JAVA_OPTIONS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m"
pids=()

start() { # checkout
    LACONIC_PORT=${cluster#*:} "$1/laconic" node --config "$1/cluster-config/server.conf" >>"$out/server.log" 2>&1 &
    pids+=($!)
    "$1/laconic" node --config "$1/cluster-config/worker.conf" >>"$out/worker.log" 2>&1 &
    pids+=($!)
}

stop() { # the server first
    for pid in "${pids[@]}"; do
        kill "$pid" 2>/dev/null || true
        wait "$pid" || true
    done
    pids=()
}
trap stop EXIT

refused() { # command
    local code=0
    timeout 120 "$@" >"$out/refused.log" 2>&1 || code=$?
    if ((code != 2)) || ! grep 'the cluster runs another release' "$out/refused.log"; then
        fail "exit code $code, and no refusal of $*"
    fi
}

round() { # of the newest row
    tail -n 1 "$out/run/rounds.csv" 2>/dev/null | grep -Eo '^[0-9]+' || echo 0
}

cat >"$out/upgrade.conf" <<END
name = upgrade, seed = 1, workers = 6
problem { type = logistic, data { type = synthetic, rows = 600, features = 20 }, l2 = 1e-2 }
method { type = mcm, step = 0.1, up { type = qsgd, levels = 4 }, down { type = qsgd, levels = 4 } }
participation.quorum = 1
faults.slow = [{ nodes = [worker-0], delay = 25ms }] # so that the run outlasts the stop on a fast machine, too
evaluate.every = 50
optimum = none
stop.rounds = $rounds
END

start "$old"
"$old/laconic" submit "$out/upgrade.conf" --cluster "$cluster" --out "$out/run" --quiet >"$out/client.log" 2>&1 &
pids+=($!)
deadline=$((SECONDS + 180))
until (($(round) >= 100)); do
    ((SECONDS < deadline)) || fail "the last release has not trained within 3 minutes"
    sleep 0.1
done
stop
(($(round) < rounds)) || fail "the run has ended before the upgrade"
echo "the last release is stopped after round $(round)"

start "$root"
timeout 300 "$root/laconic" resume "$out/run" --quiet >>"$out/client.log" 2>&1 || fail "the run has not gone on"
refused "$old/laconic" submit "$out/upgrade.conf" --cluster "$cluster" --out "$out/of-old-client"
stop

LACONIC_STATE=$out/state-of-old start "$old"
refused "$root/laconic" runs --cluster "$cluster"
refused "$root/laconic" node --config "$root/cluster-config/worker.conf"
stop

"$root/laconic" run "$out/upgrade.conf" --set "faults.slow=[]" --out "$out/alone" --quiet >/dev/null
result() { # without times and bytes that crossed the network
    grep -o '"digest" : "[^"]*"' "$1/summary.json"
    awk -F, '{ print $1, $3, $5 }' "$1/rounds.csv"
}
diff <(result "$out/run") <(result "$out/alone") || fail "the upgraded run has another result"
echo "all $rounds rounds are there, with the same losses and digest"
