#!/usr/bin/env bash
# etcd: 3.7 silently ignores configuration file options that 3.6 honors.
#
# etcd 3.6.17 and 3.7.4. The "experimental-" options were removed in 3.7. On the command line they are rejected with an
# error, but in a configuration file they are ignored. Here, an upgraded member no longer runs the initial corruption
# check.
# Requires curl, Go 1.26 and access to its module proxy.
set -euo pipefail
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
export CGO_ENABLED=0 GOFLAGS=-mod=mod
port=$((20000 + RANDOM % 10000)) && client=http://127.0.0.1:$port && peer=http://127.0.0.1:$((port + 1))
cat >settings.yaml <<SETTINGS
listen-client-urls: $client
advertise-client-urls: $client
listen-peer-urls: $peer
initial-advertise-peer-urls: $peer
initial-cluster: default=$peer
experimental-initial-corrupt-check: true
SETTINGS

checks() { # VERSION: prints 1 if this version reports InitialCorruptCheck as enabled, otherwise 0
  mkdir "$1" && cd "$1"
  go mod init example.com/finding 2>/dev/null # "go install" rejects etcd's replace directives
  go get "go.etcd.io/etcd/server/v3@v$1" 2>/dev/null
  go build -o . go.etcd.io/etcd/server/v3
  ./server --config-file ../settings.yaml >log 2>&1 &
  for _ in $(seq 150); do
    if curl -sf "$client/health" >health; then break; fi
    sleep 0.2
  done
  curl -sf "$client/metrics" | sed -n 's/^etcd_server_feature_enabled{name="InitialCorruptCheck".*} //p'
  kill $! && wait $! || true
  cd ..
}

old=$(checks 3.6.17)
new=$(checks 3.7.4)
echo "with experimental-initial-corrupt-check: true in the file, the check is on (1) or off (0): 3.6.17 $old, 3.7.4 $new"
echo "what 3.7.4 logs about the name: $(grep -c experimental-initial 3.7.4/log || true) lines"
{ [ "$old" = 1 ] && [ "$new" = 0 ] && ! grep -q experimental-initial 3.7.4/log; } || {
  echo "this has changed"
  exit 1
}
echo "as described: the setting is lost, and nothing says so"
