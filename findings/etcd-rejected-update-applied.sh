#!/usr/bin/env bash
# etcd: a member update that was rejected takes effect when a member restarts.
#
# etcd 3.7.5; 3.6.18 is not affected. An update that gives n1 the peer URL of n2 as well fails with "Peer URLs already
# exists". After a restart, n3 lists n1 with both URLs, while the other members still list it with one.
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
third=$!
ready 1 && ready 2 && ready 3
id=$(ask 1 maintenance/status '{}' | field member_id)
response=$(ask 3 cluster/member/update '{"ID": "'"$id"'", "peerURLs": ["'"$(peer 1)"'", "'"$(peer 2)"'"]}')
owners() { ask "$1" cluster/member/list '{}' | grep -o "$(peer 2)" | wc -l; }
before=$(owners 3)
kill "$third" && { wait "$third" || true; }
start 3 && ready 3
echo "etcd $version: $response"
echo "members with the URL of n2, according to n3: $before before its restart, $(owners 3) after; according to n2: $(owners 2)"
{ grep -q 'already exists' <<<"$response" && [ "$before $(owners 3) $(owners 2)" = "1 2 1" ]; } || {
  echo "this has changed"
  exit 1
}
echo "as described: the restart applied the rejected update"
