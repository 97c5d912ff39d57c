#!/usr/bin/env bash
# A closed network for a cluster on one Linux machine: network namespaces laconic-0 (server), laconic-1 ... laconic-N (workers)
# and laconic-c (client) with the addresses 10.99.0.10, 10.99.0.11 ... and 10.99.0.9, on a bridge in a namespace of its own.
# Nothing is connected to the machine's own network. Needs root.
#
# usage: network.sh up N | down | cut I | heal I | block I J | unblock I J | slow I RATE | fast I | reset I | limit RATE QUEUE
#                  | router I DELAY LOSS [OUTER=INNER]
#   cut      node I and all others send each other nothing      block  node I sends J nothing, J still reaches I
#   slow     node I sends at RATE, such as 2mbit                reset  breaks and lists all of node I's connections
#   limit    all links have RATE both ways, and drop what would wait longer than QUEUE, such as 50ms
#   router   puts node I at 192.168.I.2 behind a router, which takes its address. Only the TCP port OUTER leads in, to INNER.
#            Each direction of its line has DELAY ms, and loses LOSS % of its packets. Its TCP is CUBIC. Needs nft and python3.
set -euo pipefail

address() { if [[ $1 == c ]]; then echo 10.99.0.9; else echo "10.99.0.$((10 + $1))"; fi; }

inside() {
    local node=$1
    shift
    ip netns exec "laconic-$node" "$@"
}

plug() {
    local node=$1
    ip netns add "laconic-$node"
    ip link add "port-$node" netns laconic-switch type veth peer name eth0 netns "laconic-$node"
    ip -n laconic-switch link set "port-$node" master bridge up
    ip -n "laconic-$node" addr add "$(address "$node")/24" dev eth0
    ip -n "laconic-$node" link set eth0 up
    ip -n "laconic-$node" link set lo up
}

down() {
    local name
    for name in $(ip netns list | cut -d' ' -f1 | grep '^laconic-' || true); do
        ip netns del "$name"
    done
}

router() {
    local node=$1 router=laconic-r$1 inward=
    ip netns add "$router"
    ip -n "laconic-$node" link set eth0 netns "$router" name wan
    ip -n "$router" addr add "$(address "$node")/24" dev wan
    ip -n "$router" link set wan up
    setsid python3 "$(dirname "$0")/line.py" "laconic-$node" "$router" "$2" "$3" </dev/null >/dev/null &
    until ip -n "$router" link show lan &>/dev/null; do kill -0 $! && sleep 0.05; done
    ip -n "$router" addr add "192.168.$node.1/24" dev lan
    ip -n "$router" link set lan txqueuelen 5000 up
    ip -n "laconic-$node" addr add "192.168.$node.2/24" dev eth0
    ip -n "laconic-$node" link set eth0 txqueuelen 5000 up
    ip -n "laconic-$node" route add default via "192.168.$node.1" congctl cubic
    ip netns exec "$router" sysctl -qw net.ipv4.ip_forward=1
    [[ -z ${4:-} ]] || inward="iifname wan tcp dport ${4%=*} dnat to 192.168.$node.2:${4#*=};"
    ip netns exec "$router" nft -f - <<END
table ip router {
  chain inward { type nat hook prerouting priority dstnat; $inward }
  chain outward { type nat hook postrouting priority srcnat; oifname wan masquerade; }
  chain closed { type filter hook input priority filter; ip protocol tcp drop; }
}
END
}

limit() {
    local node burst # bytes that may go at once: a millisecond's, and no less than a queue of packets needs
    case $1 in
    10mbit) burst=4kb ;;
    20mbit | 50mbit | 100mbit) burst=15kb ;;
    1gbit) burst=128kb ;;
    2gbit) burst=512kb ;;
    5gbit) burst=2mb ;;
    10gbit) burst=4mb ;;
    *) burst=1mb ;;
    esac
    for node in $(ip netns list | sed -n 's/^laconic-\([0-9][0-9]*\).*/\1/p'); do
        tc -n "laconic-$node" qdisc replace dev eth0 root tbf rate "$1" burst "$burst" latency "$2"
        tc -n laconic-switch qdisc replace dev "port-$node" root tbf rate "$1" burst "$burst" latency "$2"
    done
}

case ${1:-} in
up)
    down
    ip netns add laconic-switch
    ip -n laconic-switch link add name bridge type bridge
    ip -n laconic-switch link set bridge up
    for ((node = 0; node <= $2; node++)); do plug "$node"; done
    plug c
    ;;
down) down ;;
router) router "${@:2}" ;;
limit) limit "$2" "$3" ;;
cut) ip -n laconic-switch link set "port-$2" down ;;
heal) ip -n laconic-switch link set "port-$2" up ;;
block) inside "$2" ip route add blackhole "$(address "$3")/32" ;;
unblock) inside "$2" ip route del blackhole "$(address "$3")/32" ;;
slow) inside "$2" tc qdisc replace dev eth0 root tbf rate "$3" burst 32kbit latency 400ms ;;
fast) inside "$2" tc qdisc del dev eth0 root ;;
reset) inside "$2" ss -K -H -t state established ;;
*)
    sed -n '2,12s/^# \{0,1\}//p' "$0" >&2
    exit 2
    ;;
esac
