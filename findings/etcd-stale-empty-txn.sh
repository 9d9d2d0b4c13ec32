#!/usr/bin/env bash
# etcd: a transaction that only compares is served from local state, and misses acknowledged writes.
#
# etcd 3.7.5. A transaction is served locally if all its steps are serializable ranges, which is also true if it has no
# steps. A member that is behind and has no quorum says that a key does not exist although its put has returned. With a
# range as a step, the same member does not respond.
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

cluster=n1=$(peer 1),n2=$(peer 2),n3=$(peer 3)
pids=()
for n in 1 2 3; do
  start "$n"
  pids[n]=$!
done
ready 3
kill -STOP "${pids[3]}"
# Fill the socket buffers of n3, so that the last put does not reach it.
echo "{\"key\": \"AA==\", \"value\": \"$(head -c 1000000 /dev/zero | base64 | tr -d '\n')\"}" >filler
for _ in $(seq 40); do await 1 kv/put @filler revision >>responses; done
await 1 kv/put '{"key": "aw=="}' revision >>responses
kill -KILL "${pids[1]}" "${pids[2]}"
wait "${pids[1]}" "${pids[2]}" 2>/dev/null || true
kill -CONT "${pids[3]}"

absent='"compare": [{"key": "aw==", "target": "VERSION", "version": 0}]'
empty=$(await 3 kv/txn "{$absent}" header)
control=$(ask 3 kv/txn "{$absent"', "success": [{"request_range": {"key": "aw=="}}]}' || true)
echo "etcd $version, version(k) = 0 without steps: $empty"
echo "etcd $version, the same with a range:        ${control:-no response}"
{ grep -q succeeded <<<"$empty" && ! grep -q header <<<"$control"; } || {
  echo "this has changed"
  exit 1
}
echo "as described: only the transaction without steps is stale"
