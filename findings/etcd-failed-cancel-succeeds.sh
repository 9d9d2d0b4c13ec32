#!/usr/bin/env bash
# etcd: cancelling a downgrade reports success although it failed.
#
# etcd 3.7.5. A member without a quorum cannot cancel a downgrade. It logs the error and responds with success. Observed:
#   cancel without a quorum: HTTP 200, then "downgradeInfo":{"enabled":true,"targetVersion":"3.6.0"}
#   cancel with a quorum: HTTP 200, then "downgradeInfo":{}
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
cancel() { curl -s -m 60 -o response -w 'HTTP %{http_code}' "$(client 1)/v3/maintenance/downgrade" -d '{"action": "CANCEL"}'; }
downgrade() { ready 1 && ask 1 maintenance/status '{}' | tr -d ' ' | grep -o '"downgradeInfo":{[^}]*}'; }

cluster=n1=$(peer 1),n2=$(peer 2)
start 1 && start 2
second=$!
ready 1 && ready 2
await 1 maintenance/downgrade '{"action": "ENABLE", "version": "3.6"}' '"version"' >enabled
kill -STOP "$second"
response=$(cancel)
kill -CONT "$second"
failed="$response, then $(downgrade)"
control="$(cancel), then $(downgrade)"
echo "etcd $version"
echo "cancel without a quorum: $failed"
echo "cancel with a quorum: $control"
[[ $failed == 'HTTP 200'*'"enabled":true'* && $control == 'HTTP 200'*'{}' ]] || {
  echo "this has changed"
  exit 1
}
echo "as described: the downgrade outlasted a successful cancellation"
