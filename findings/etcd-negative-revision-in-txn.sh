#!/usr/bin/env bash
# etcd: a transaction rejects a negative revision as compacted, although it means the latest.
#
# etcd 3.7.5. rpc.proto gives every revision of at most zero the meaning "newest". Range agrees, but once the store has
# been compacted, the same range inside a transaction fails with "required revision has been compacted".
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

cluster=n1=$(peer 1)
start 1 && ready 1
ask 1 kv/put '{"key": "AA=="}' >>responses # revision 2
ask 1 kv/compaction '{"revision": 2}' >>responses
range='{"key": "AA==", "revision": -1}'
alone=$(ask 1 kv/range "$range")
inside=$(ask 1 kv/txn '{"success": [{"request_range": '"$range"'}]}')
echo "etcd $version, Range: $alone"
echo "etcd $version, Txn:   $inside"
{ grep -q kvs <<<"$alone" && grep -q compacted <<<"$inside"; } || {
  echo "this has changed"
  exit 1
}
echo "as described: only the transaction fails"
