#!/usr/bin/env bash
# etcd: a member that has caught up from a snapshot reports its old applied index.
#
# etcd 3.7.5. The member serves the latest data, but its raftAppliedIndex changes only with the next entry. Observed
# (the indexes can vary):
#   after the snapshot: n1 has applied 709, n3 reports 267
#   after one more write: n1 has applied 710, n3 reports 710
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
put() { await 1 kv/put '{"key": "YQ=="}' header >>written; }
applied() { ready "$1" && ask "$1" maintenance/status '{}' | sed -E 's/.*"raftAppliedIndex": *"([0-9]+)".*/\1/'; }

cluster=n1=$(peer 1),n2=$(peer 2),n3=$(peer 3)
# The long election timeout keeps a busy machine from adding the entry of a new leader.
flags=(--snapshot-count 20 --snapshot-catchup-entries 5 --election-timeout 3000)
start 1 "${flags[@]}" && start 2 "${flags[@]}" && start 3 "${flags[@]}"
third=$!
await 3 maintenance/status '{}' '"storageVersion": *"3.7' >started
ready 1 && ready 2 && ready 3
# A restart would hide the bug, because a member appends an entry when it starts.
kill -STOP "$third"
put
# More writes than the 512 appends that a leader sends without a response.
curl -s -m 30 "$(client 1)/v3/kv/put?n=[1-700]" -d '{"key": "YQ=="}' >>written
kill -CONT "$third"
stale=$(applied 3) && before=$(applied 1)
put
current=$(applied 3) && after=$(applied 1)
echo "etcd $version"
echo "after the snapshot: n1 has applied $before, n3 reports $stale"
echo "after one more write: n1 has applied $after, n3 reports $current"
{ grep -q 'applied snapshot' n3.log && [ "$stale" -lt "$((before - 40))" ] && [ "$current" = "$after" ]; } || {
  echo "this has changed"
  exit 1
}
echo "as described: a linearizable read succeeded on a member that reports an old applied index"
