#!/usr/bin/env bash
# etcd: the comparisons of a nested transaction do not see the outer transaction's writes.
#
# etcd 3.7.4. The outer transaction puts a key, reads it back, and runs a nested transaction that compares the key's
# version. The read returns version 1, but the comparison sees version 0. All comparisons are evaluated before the first
# write, regardless of request order.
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

key=$(printf k | base64)
response=$(ask txn '{"success": [
  {"request_put": {"key": "'$key'"}},
  {"request_range": {"key": "'$key'"}},
  {"request_txn": {"compare": [{"key": "'$key'", "target": "VERSION", "result": "EQUAL", "version": 0}]}}]}')
echo "etcd $version: $response"
# "succeeded" appears twice: once for the outer transaction and once for the nested one.
{ grep -q '"version":"1"' <<<"$response" && [ "$(grep -o '"succeeded":true' <<<"$response" | wc -l)" = 2 ]; } || {
  echo "this has changed"
  exit 1
}
echo "as described: version 1 for the read, then version 0 for the comparison"
