#!/usr/bin/env bash
# etcd: once lease checkpoints are disabled, a keep-alive renews a lease only to the TTL of its last checkpoint.
#
# etcd 3.7.5. A lease of 1,000 s is checkpointed after five minutes, and its member restarts without LeaseCheckpoint.
# A keep-alive then reports 1,000 s, but only about 700 s remain. With the feature gate, the whole TTL remains.
# Takes six minutes.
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
  echo "n$1 never returned $4 for $2" >&2
  exit 1
}
ready() { await "$1" kv/range '{"key": "AA=="}' header >>ready; }
field() { grep -o "\"$1\":\"[0-9-]*" | head -n 1 | cut -d '"' -f 4; }

start_alone() { # member checkpoints
  cluster=n$1=$(peer "$1")
  start "$1" "--feature-gates=LeaseCheckpoint=$2"
  ready "$1"
}
for member in 1 2; do
  start_alone $member true
  ask $member lease/grant '{"ID": 1, "TTL": 1000}' >>granted
done
sleep 305 # the checkpoint interval is fixed
jobs -p | xargs kill
wait || true
start_alone 1 false
start_alone 2 true
for member in 1 2; do
  reported[member]=$(await $member lease/keepalive '{"ID": 1}' TTL | field TTL)
  remaining[member]=$(ask $member lease/timetolive '{"ID": 1}' | field TTL)
done
echo "etcd $version: renewed for ${reported[1]} s, of which ${remaining[1]} s remain (${remaining[2]} s with checkpoints)"
((reported[1] == 1000 && remaining[1] < 750 && remaining[2] > 950)) || {
  echo "this has changed"
  exit 1
}
echo "as described: the keep-alive restored less than it reported"
