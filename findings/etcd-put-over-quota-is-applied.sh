#!/usr/bin/env bash
# etcd: a put that fails with "database space exceeded" may have been applied.
#
# etcd 3.7.5. The error reads like a rejection, and usually is one. But a put that is already in flight when the
# database outgrows its quota is stored, and returns the same error. Observed, with concurrent puts of distinct keys:
#   1673 puts failed with "database space exceeded"; 27 of them are stored (the numbers vary)
# A client must treat the error like a timeout: the outcome is unknown. This is intended; etcd's maintenance guide
# mentions it in a note at the end of its section on the space quota.
# Requires curl 7.68 or later, Go 1.26 and access to its module proxy.
set -euo pipefail
version=3.7.5
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
go mod init example.com/finding 2>/dev/null # "go install" rejects etcd's replace directives
export CGO_ENABLED=0 GOFLAGS="-mod=mod -trimpath" LC_ALL=C
go get "go.etcd.io/etcd/server/v3@v$version" 2>/dev/null
go build -ldflags "-s -w" -o . go.etcd.io/etcd/server/v3

port=$((20000 + RANDOM % 10000)) && client=http://127.0.0.1:$port && peer=http://127.0.0.1:$((port + 1))
# One put per key, never retried. The API takes base64, and any four digits are valid base64.
value=$(head -c 3000 /dev/zero | base64 -w 0)
for key in $(seq 1000 2999); do
  [ "$key" = 1000 ] || echo next
  printf 'url %s/v3/kv/put\noutput responses/%s\ndata {"key":"%s","value":"%s"}\n' "$client" "$key" "$key" "$value"
done >puts

for _ in $(seq 10); do # repeats if no put was in flight at the right moment
  rm -rf data responses && mkdir responses
  ./server --data-dir data --listen-client-urls "$client" --advertise-client-urls "$client" --listen-peer-urls "$peer" \
    --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" --quota-backend-bytes 1048576 >log 2>&1 &
  for _ in $(seq 150); do
    if curl -sf "$client/health" >health; then break; fi
    sleep 0.2
  done
  curl --no-progress-meter --parallel --parallel-immediate --parallel-max 50 --config puts
  curl -sf "$client/v3/kv/range" -d '{"key":"AA==","range_end":"AA==","keys_only":true}' |
    grep -o '"key":"[0-9]*"' | cut -d '"' -f 4 | sort >stored
  kill $! && wait $! 2>/dev/null || true
  { grep -rl 'database space exceeded' responses || true; } | cut -d / -f 2 | sort >failed
  comm -12 failed stored >applied
  comm -23 failed stored >rejected
  if [ -s applied ] && [ -s rejected ]; then break; fi
done
echo "etcd $version: $(wc -l <failed) puts failed with \"database space exceeded\"; $(wc -l <applied) of them are stored"
{ [ -s applied ] && [ -s rejected ] && cmp "responses/$(head -n 1 applied)" "responses/$(head -n 1 rejected)"; } || {
  echo "this has changed"
  exit 1
}
echo "the response to a stored put and to a rejected put alike: $(cat "responses/$(head -n 1 applied)")"
echo "as described"
