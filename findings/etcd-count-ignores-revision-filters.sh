#!/usr/bin/env bash
# etcd: the count of a range response includes keys that the revision filters exclude.
#
# etcd 3.7.4. A range request with min_mod_revision returns only the keys modified since that revision, but count is the
# number of all keys in the range. count_only therefore cannot be used to count modified keys.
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

a=$(printf a | base64) && b=$(printf b | base64) && c=$(printf c | base64)
ask put '{"key": "'$a'"}' >puts   # revision 2
ask put '{"key": "'$b'"}' >>puts  # revision 3
listed=$(ask range '{"key": "'$a'", "range_end": "'$c'", "min_mod_revision": 3}')
counted=$(ask range '{"key": "'$a'", "range_end": "'$c'", "min_mod_revision": 3, "count_only": true}')
echo "etcd $version, changed since revision 3: $listed"
echo "etcd $version, counted:                  $counted"
{ [ "$(grep -o '"key"' <<<"$listed" | wc -l)" = 1 ] && grep -q '"count":"2"' <<<"$listed" && grep -q '"count":"2"' <<<"$counted"; } || {
  echo "this has changed"
  exit 1
}
echo "as described: one key is listed, two are counted"
