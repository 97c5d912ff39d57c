#!/usr/bin/env bash
# Takes more from a cluster on the loopback than it should have to bear, with the shipped settings and a single seed, and looks
# whether the healthy go on:
#
#   massacre.sh workers [TIMES] [DIR]   kill -9 three of five workers 2.5 s apart, then all five; they are started again. The server
#                                       must not end, the run must end by itself, with the digest of its own replay.
#   massacre.sh clients [TIMES] [DIR]   three clients submit at the same moment. All runs must end well, and no member may end.
#   massacre.sh server [TIMES] [DIR]    kill -9 the server during a run, start it, `laconic resume`: the digest of an undisturbed run,
#                                       by the same worker processes.
#
# TIMES is 10; logs and run directories go to DIR, else to a new temporary one. JAVA_FLAGS are those of every process. It needs
# target/laconic.jar. Exit code 0 if all held each time, 1 if not.
set -euo pipefail

here=$(cd -- "$(dirname -- "$0")" && pwd)
case=${1:-}
times=${2:-10}
out=${3:-$(mktemp -d)}
jar=${JAR:-$here/../../../../target/laconic.jar}
[[ $case =~ ^(workers|clients|server)$ ]] || { sed -n '2,14s/^# \{0,1\}//p' "$0" >&2; exit 2; }
[[ -f $jar ]] || { echo "there is no $jar; ./laconic --version builds it" >&2; exit 2; }
mkdir -p -- "$out"
cd -- "$out"
RANDOM=1

pids=()
end_all() {
    for each in ${pids[@]+"${pids[@]}"}; do
        kill -KILL "$each" 2>/dev/null || true
    done
    wait
    pids=()
}
trap end_all EXIT

laconic() {
    # shellcheck disable=SC2086
    exec java ${JAVA_FLAGS:--Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1} -cp "$jar" laconic.command.Main "$@"
}

member() { # role, name: starts a process, whose number is in $!
    LACONIC_PORT=$([[ $1 == server ]] && echo "$port" || echo 0) LACONIC_SEEDS=127.0.0.1:$port LACONIC_METRICS_PORT=0 \
        LACONIC_STATE=$run/state laconic node --config "$here/../../../../cluster-config/$1.conf" >>"$run/$2.log" 2>&1 &
    pids+=($!)
    disown # so that the shell does not comment on what becomes of it
}

alive() { kill -0 "$1" 2>/dev/null; }

said() { # seconds, file, words: waits until the file has them
    for ((k = 0; k < 10 * $1; k++)); do
        ! grep -qs -- "$3" "$2" || return 0
        sleep 0.1
    done
    echo "   $2 never said: $3"
    return 1
}

digest() { # run directory
    grep -o '"digest" *: *"[0-9a-f]\{16\}"' "$1/summary.json"
}

experiment() { # name, participation, stop
    cat >"$run/$1.conf" <<END
name = $1, seed = 1, workers = 10
problem { type = logistic, data { type = synthetic, rows = 2000, features = 100 }, l2 = 1e-3 }
method { type = mcm, step = theory, up { type = qsgd, levels = 4 }, down { type = qsgd, levels = 4 } }
participation { $2 }
evaluate { every = 50 }
optimum = none
stop { $3 }
END
}

submit() { # name, members: in the background
    (laconic submit "$run/$1.conf" --cluster "127.0.0.1:$port" --members "$2" --out "$run/$1" >"$run/$1.log" 2>&1) &
    client=$!
    pids+=("$client")
}

workers() {
    local workers=() order
    experiment killed "quorum = 0.1, deadline = auto" "seconds = 50"
    for k in 1 2 3 4 5; do
        member worker "worker-$k"
        workers+=($!)
    done
    submit killed 5
    said 60 "$run/server.log" "has begun" || return 1
    sleep 3
    mapfile -t order < <(printf '%s\n' "${workers[@]}" | sort -R --random-source=<(yes "$seed"))
    for each in "${order[@]:0:3}"; do
        kill -KILL "$each"
        sleep 2.5
    done
    kill -KILL "${order[@]:3}"
    sleep 1
    for k in 1 2 3 4 5; do
        member worker "worker-$k"
    done
    wait "$client" || { echo "   submit ended with code $?: $(tail -n 1 "$run/killed.log")"; return 1; }
    alive "$server" || { echo "   the server ended"; return 1; }
    (laconic simulate --replay "$run/killed") >"$run/replay.log" 2>&1 || { tail -n 1 "$run/replay.log"; return 1; }
    tail -n 1 "$run/replay.log"
}

clients() {
    local members=("$server") clients=() failed=0
    for k in 1 2; do
        member worker "worker-$k"
        members+=($!)
    done
    for k in 1 2 3; do
        experiment "client-$k" "quorum = 1" "rounds = 500"
    done
    for k in 1 2 3; do
        submit "client-$k" 2
        clients+=("$client")
    done
    for each in "${clients[@]}"; do
        wait "$each" || failed=$((failed + 1))
    done
    for each in "${members[@]}"; do
        alive "$each" || { echo "   a member ended"; return 1; }
    done
    ((failed == 0)) || { echo "   $failed of 3 clients failed: $(tail -qn 1 "$run"/client-?.log)"; return 1; }
    echo "$(digest "$run/client-1"), 3 runs"
}

server() {
    local workers=()
    experiment kept "quorum = 1" "rounds = 8000"
    for k in 1 2; do
        member worker "worker-$k"
        workers+=($!)
    done
    submit kept 2
    said 60 "$run/server.log" "has begun" || return 1
    sleep "$((2 + RANDOM % 3))"
    kill -KILL "$server"
    wait "$client" && { echo "   the run had ended before the kill"; return 1; }
    member server server
    (laconic resume "$run/kept") >>"$run/kept.log" 2>&1 || { tail -n 1 "$run/kept.log"; return 1; }
    for each in "${workers[@]}"; do
        alive "$each" || { echo "   a worker ended"; return 1; }
    done
    [[ -e $out/whole ]] || (laconic simulate "$run/kept.conf" --out "$out/whole") >"$out/whole.log" 2>&1
    [[ $(digest "$run/kept") == $(digest "$out/whole") ]] || { echo "   $(digest "$run/kept") is another model"; return 1; }
    digest "$run/kept"
}

held=0
for ((seed = 1; seed <= times; seed++)); do
    run=$out/$case-$seed
    mkdir -- "$run"
    port=$((20000 + RANDOM % 10000))
    member server server
    server=$!
    if "$case" >"$run/result" 2>&1; then
        held=$((held + 1))
    fi
    end_all
    echo "$seed: $(<"$run/result")"
done
echo "$held of $times held; $out"
((held == times))
