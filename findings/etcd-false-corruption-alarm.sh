#!/usr/bin/env bash
# etcd: the periodic corruption check raises CORRUPT on a healthy store that has no keys.
#
# etcd 3.7.5. If no key is live, HashKV also covers the revisions that a running compaction has yet to delete. The hash
# of one revision then changes, and the check takes that for corruption. The control keeps one key. The short interval
# and the small batches only make the overlap likely.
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

cluster=n1=$(peer 1)
start 1 --corrupt-check-time 5ms --compaction-batch-limit 10
ready 1
puts=$(for key in $(seq 1000 1099); do printf '{"request_put": {"key": "%s"}},' "$key"; done) # digits are valid Base64
alarms() { # compacts deleted keys up to 30 times, and prints the alarms
  for _ in $(seq 30); do
    ask 1 kv/txn '{"success": ['"${puts%,}"']}' >>responses
    revision=$(ask 1 kv/deleterange '{"key": "1000", "range_end": "2000"}' | field revision)
    ask 1 kv/compaction '{"revision": "'"$revision"'", "physical": true}' >>responses
    if ask 1 maintenance/status '{}' | grep -o 'alarm: *CORRUPT'; then return; fi
  done
  echo none
}
ask 1 kv/put '{"key": "AAAA"}' >>responses
control=$(alarms)
ask 1 kv/deleterange '{"key": "AAAA"}' >>responses
empty=$(alarms)
echo "etcd $version, with one live key: $control; with none: $empty"
{ [ "$control" = none ] && [ "$empty" != none ]; } || {
  echo "this has changed"
  exit 1
}
echo "as described: the alarm is raised only without keys"
