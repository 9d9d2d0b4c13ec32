#!/usr/bin/env bash
# etcd: a range with a sort target but no sort order applies its limit before it sorts.
#
# etcd 3.7.5. Without a limit, a sort_target alone sorts in ascending order. With one, the member sorts only the first
# limit + 1 keys, so the result is the start of neither the sorted nor the unsorted range.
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
for key in Yw== Yg== YQ==; do ask 1 kv/put '{"key": "'$key'"}' >>responses; done # c, b, a
keys() { # further fields of the request
  ask 1 kv/range '{"key": "YQ==", "range_end": "ZA==", "sort_target": "MOD"'"$1}" | grep -o '"Y.=="' | tr -d '"' |
    while read -r key; do base64 -d <<<"$key"; done
}
all=$(keys '')
first=$(keys ', "limit": 1')
control=$(keys ', "limit": 1, "sort_order": "ASCEND"')
echo "etcd $version, by mod_revision: $all; with limit 1: $first; with limit 1 and ASCEND: $control"
{ [ "$all $first $control" = "cba b c" ]; } || {
  echo "this has changed"
  exit 1
}
echo "as described: the limit returns the middle key"
