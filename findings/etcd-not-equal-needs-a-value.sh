#!/usr/bin/env bash
# etcd: for a missing key, the comparison value != x is false, while version != 5 is true.
#
# etcd 3.7.4. A guard such as "owner != me", written as a value comparison, therefore never admits the first client.
# Requires curl, Go 1.26 and access to its module proxy.
set -euo pipefail
version=3.7.4
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
go mod init example.com/finding 2>/dev/null # "go install" rejects etcd's replace directives
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go get "go.etcd.io/etcd/server/v3@v$version" 2>/dev/null
go build -o . go.etcd.io/etcd/server/v3

port=$((20000 + RANDOM % 10000)) && client=http://127.0.0.1:$port && peer=http://127.0.0.1:$((port + 1))
addresses=(--listen-client-urls "$client" --advertise-client-urls "$client" --listen-peer-urls "$peer"
  --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer")
./server --data-dir data "${addresses[@]}" >log 2>&1 &
for _ in $(seq 150); do
  if curl -sf "$client/health" >health; then break; fi
  sleep 0.2
done
ask() { curl -sS "$client/v3/kv/$1" -d "$2"; } # keys and values are Base64-encoded

key=$(printf missing | base64)
value=$(ask txn '{"compare": [{"key": "'$key'", "target": "VALUE", "result": "NOT_EQUAL", "value": "'$key'"}]}')
number=$(ask txn '{"compare": [{"key": "'$key'", "target": "VERSION", "result": "NOT_EQUAL", "version": 5}]}')
echo "etcd $version, the value is not x:   $value"
echo "etcd $version, the version is not 5: $number"
{ ! grep -q '"succeeded":true' <<<"$value" && grep -q '"succeeded":true' <<<"$number"; } || {
  echo "this has changed"
  exit 1
}
echo "as described: only the second comparison holds"
