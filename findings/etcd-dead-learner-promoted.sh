#!/usr/bin/env bash
# etcd: a learner that is down is promoted, although that costs the quorum.
#
# etcd 3.7.5. A learner counts as in sync while it has 90% of the leader's log, however long it has been dead, and the
# strict reconfiguration check counts it as started. With one of three voters down, the promotion stops the cluster.
# Requires curl, Go 1.26 and access to its module proxy.
set -euo pipefail
version=3.7.5
work=$(mktemp -d)
trap 'kill -KILL $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
cd "$work"
go mod init example.com/finding 2>/dev/null # "go install" rejects etcd's replace directives
export CGO_ENABLED=0 GOFLAGS="-mod=mod -trimpath"
go get "go.etcd.io/etcd/server/v3@v$version" 2>/dev/null
go build -o . go.etcd.io/etcd/server/v3

base=$((20000 + RANDOM % 1000 * 10))
client() { echo "http://127.0.0.1:$((base + $1))"; }
peer() { echo "http://127.0.0.1:$((base + 5 + $1))"; }
start() { # member [flag…]
  ./server --name "n$1" --data-dir "n$1" --listen-client-urls "$(client "$1")" --advertise-client-urls "$(client "$1")" \
    --listen-peer-urls "$(peer "$1")" --initial-advertise-peer-urls "$(peer "$1")" --initial-cluster "$cluster" \
    "${@:2}" 2>>"n$1.log" &
}
ask() { curl -s -m 5 "$(client "$1")/v3/$2" -d "$3"; } # member path body; keys and values are Base64-encoded
await() { # member path body pattern: repeats a request until its response matches, and prints that
  for _ in $(seq 300); do
    if ask "$1" "$2" "$3" | grep -e "$4"; then return; fi
    sleep 0.2
  done
  echo "n$1 never answered $2 with $4" >&2
  exit 1
}
ready() { await "$1" kv/range '{"key": "AA=="}' header >>ready; }
field() { grep -o "\"$1\":\"[0-9-]*" | head -n 1 | cut -d '"' -f 4; }

cluster=n1=$(peer 1),n2=$(peer 2),n3=$(peer 3)
start 1 && start 2 && start 3
voter=$!
ready 1 && ready 2 && ready 3
# Changes are refused as "unhealthy cluster" until the members have been connected for five seconds.
await 1 cluster/member/add '{"peerURLs": ["'"$(peer 4)"'"], "isLearner": true}' '"members"' >added
id=$(field ID <added)
ready 2 && ready 3
cluster+=,n4=$(peer 4)
start 4 --initial-cluster-state existing
learner=$!
for _ in $(seq 30); do ask 1 kv/put '{"key": "AA=="}' >>puts; done
await 4 kv/range '{"key": "AA==", "serializable": true}' '"version":"30"' >caught-up
kill -KILL "$voter" "$learner" && { wait "$voter" "$learner" 2>/dev/null || true; }
sleep 10 # twice the interval after which etcd's other checks trust a connection
promotion=$(ask 1 cluster/member/promote '{"ID": "'"$id"'"}')
sleep 1 # until both members have applied it
put=$(ask 1 kv/put '{"key": "AA=="}' || echo "timed out")
echo "etcd $version, promotion: $promotion"
echo "next put: $put"
{ grep -q '"members"' <<<"$promotion" && ! grep -q '"revision"' <<<"$put"; } || {
  echo "this has changed"
  exit 1
}
echo "as described: the promotion was accepted, and the quorum is gone"
