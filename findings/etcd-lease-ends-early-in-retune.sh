#!/usr/bin/env bash
# etcd: while the election timeouts of members differ, a lease can end long before its granted TTL.
#
# etcd 3.7.5. Each member raises a TTL to 1.5 times its own election timeout as it applies the grant. The client gets the
# TTL of the member that it asked, but the leader's decides: a lease that was granted for 15 s ends after about 2 s.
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
start 1 && start 2 && ready 1
start 3 --election-timeout 10000 && ready 3
grant=$(ask 3 lease/grant '{"TTL": 2}')
id=$(field ID <<<"$grant") ttl=$(field TTL <<<"$grant") begin=$SECONDS
await 3 lease/timetolive '{"ID": "'"$id"'"}' '"TTL":"-1"' >expired
lasted=$((SECONDS - begin))
echo "etcd $version: granted for $ttl s, ended after $lasted s"
{ [ "$ttl" = 15 ] && [ "$lasted" -lt 12 ]; } || {
  echo "this has changed"
  exit 1
}
echo "as described: the lease ended before its TTL"
