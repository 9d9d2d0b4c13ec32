#!/usr/bin/env bash
# etcdctl: "snapshot restore FILE" no longer restores anything, but exits successfully.
#
# etcdctl 3.7.4, and also 3.6. The command has moved to etcdutl. etcdctl prints its usage and exits with code 0, so an
# existing restore script continues as if it had succeeded. It fails only if given a flag of the old command, such as
# --data-dir.
# Requires curl, Go 1.26 and access to its module proxy.
set -euo pipefail
version=3.7.4
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
go mod init example.com/finding 2>/dev/null # "go install" rejects etcd's replace directives
export CGO_ENABLED=0 GOFLAGS=-mod=mod
go get "go.etcd.io/etcd/server/v3@v$version" "go.etcd.io/etcd/etcdctl/v3@v$version" "go.etcd.io/etcd/etcdutl/v3@v$version" 2>/dev/null
go build -o . go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdctl/v3 go.etcd.io/etcd/etcdutl/v3

port=$((20000 + RANDOM % 10000)) && client=http://127.0.0.1:$port && peer=http://127.0.0.1:$((port + 1))
addresses=(--listen-client-urls "$client" --advertise-client-urls "$client" --listen-peer-urls "$peer"
  --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer")
./server --data-dir data "${addresses[@]}" >log 2>&1 &
for _ in $(seq 150); do
  if curl -sf "$client/health" >health; then break; fi
  sleep 0.2
done

./etcdctl --endpoints "$client" snapshot save backup.db >saved 2>&1
code=0
said=$(./etcdctl snapshot restore backup.db) || code=$?
echo "etcdctl $version snapshot restore: code $code, $(ls -d default.etcd 2>/dev/null || echo no data), it says: ${said%%$'\n'*}"
./etcdutl snapshot restore backup.db >restored 2>&1
echo "etcdutl $version snapshot restore: code $?, $(ls -d default.etcd)"
{ [ "$code" = 0 ] && [[ $said == *Usage:* ]]; } || {
  echo "this has changed"
  exit 1
}
echo "as described: etcdctl reports success and has restored nothing"
