#!/usr/bin/env bash
# Replaces a server and three workers of the last release by this one, one after the other, while a run goes on. The run must end with the
# digest that `laconic run` gives. Builds the last release from the repository's history, once, in the user's cache.
#
#   upgrade.sh [DIR]        # logs and run directories go to DIR; else to a new temporary directory
#
# PORT (2841) is the server's. RELEASE names an earlier release's commit. It needs Maven, and a clone with its history.
set -euo pipefail

last=${RELEASE:-88ec26c3} # the commit of the last release
here=$(cd -P -- "$(dirname -- "$0")" && pwd)
root=$(cd -- "$here/../../../.." && pwd)
old=${XDG_CACHE_HOME:-$HOME/.cache}/laconic/releases/$last
out=${1:-$(mktemp -d)}
port=${PORT:-2841}
rounds=1800
mkdir -p -- "$out"

if [[ ! -x $old/laconic ]]; then
    git -C "$root" cat-file -e "$last^{commit}" 2>/dev/null \
        || { echo "this clone has no commit $last; git fetch --unshallow gets the history" >&2; exit 2; }
    mkdir -p -- "$old/.mvn"
    git -C "$root" archive "$last" | tar -x -C "$old"
    # These sources are no checkout, so Maven would take the commit of the one around them.
    printf '%s\n' -Dmaven.gitcommitid.skip=true "-Dgit.commit.id.abbrev=$last" >>"$old/.mvn/maven.config"
fi
version=$("$old/laconic" --version)
echo "$version"
[[ $version == *"($last)" ]] || { echo "$old is no build of $last; delete it" >&2; exit 1; }
"$root/laconic" --version

export LACONIC_SEEDS=127.0.0.1:$port LACONIC_STATE=$out/state LACONIC_METRICS_ENABLED=off
# Members that live for a minute start sooner this way.
export JDK_JAVA_OPTIONS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m"
declare -A pids

start() { # checkout, name of the member
    local role=worker own=0
    [[ $2 != server ]] || { role=server own=$port; }
    LACONIC_PORT=$own "$1/laconic" node --config "$1/cluster-config/$role.conf" >>"$out/$2.log" 2>&1 &
    pids[$2]=$!
}

stop_all() {
    for pid in "${pids[@]}"; do
        kill "$pid" 2>/dev/null || true
    done
    wait
}
trap stop_all EXIT

round() { # of the newest row
    tail -n 1 "$out/run/rounds.csv" 2>/dev/null | grep -Eo '^[0-9]+' || echo 0
}

goes_on() { # what has just happened
    local from deadline=$((SECONDS + 180))
    from=$(round)
    until (($(round) >= from + 200)); do # One row may have been on its way.
        ((SECONDS < deadline)) || { echo "no round in 3 minutes after this: $1; see $out" >&2; exit 1; }
        kill -0 "${pids[client]}" 2>/dev/null || { echo "the client ended after this: $1; see $out" >&2; exit 1; }
        sleep 0.1
    done
    echo "round $(round): $1"
}

replace() { # name of the member
    kill "${pids[$1]}"
    wait "${pids[$1]}" || true
    start "$root" "$1"
}

cat >"$out/upgrade.conf" <<END
name = upgrade, seed = 1, workers = 6
problem { type = logistic, data { type = synthetic, rows = 600, features = 20 }, l2 = 1e-2 }
method { type = mcm, step = 0.1, up { type = qsgd, levels = 4 }, down { type = qsgd, levels = 4 } }
participation.quorum = 1 # every round waits for a member that is being replaced
faults.slow = [{ nodes = [worker-0], delay = 25ms }] # so that the rounds outlast the replacements on a fast machine, too
evaluate.every = 100
optimum = none
stop.rounds = $rounds
END

for member in server worker-1 worker-2 worker-3; do start "$old" "$member"; done
"$old/laconic" submit "$out/upgrade.conf" --cluster "127.0.0.1:$port" --members 3 --out "$out/run" --quiet >"$out/client.log" 2>&1 &
pids[client]=$!
goes_on "the last release trains"
replace worker-1
goes_on "worker 1 is new"
replace server
wait "${pids[client]}" || true # It says that the server was lost, and how to go on.
"$root/laconic" resume "$out/run" --quiet >>"$out/client.log" 2>&1 &
pids[client]=$!
goes_on "the server is new"
for i in 2 3; do
    replace "worker-$i"
    goes_on "worker $i is new"
done
wait "${pids[client]}" || { echo "the run did not end well; see $out/client.log" >&2; exit 1; }

"$root/laconic" run "$out/upgrade.conf" --set "faults.slow=[]" --out "$out/alone" --quiet >/dev/null
digest() {
    grep -o '"digest" : "[^"]*"' "$1/summary.json"
}
rows() { # without times and bytes that crossed the network
    awk -F, '{ print $1, $3, $5 }' "$1/rounds.csv"
}
echo "on the cluster $(digest "$out/run"), alone $(digest "$out/alone")"
[[ $(digest "$out/run") == "$(digest "$out/alone")" ]] && diff <(rows "$out/run") <(rows "$out/alone")
echo "all $rounds rounds are there, with the same losses"
