#!/usr/bin/env bash
# etcd: members with different values of --max-learners disagree on who is a member.
#
# etcd 3.7.5. Each member checks its own limit as it applies the change. While the limit is raised member by member, a
# second learner is rejected with "too many learner members", but joins according to the member that has the new limit.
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

cluster=n1=$(peer 1),n2=$(peer 2),n3=$(peer 3)
start 1 && start 2 && start 3 --max-learners 2
ready 1 && ready 2 && ready 3
# Changes are refused as "unhealthy cluster" until the members have been connected for five seconds.
await 1 cluster/member/add '{"peerURLs": ["http://127.0.0.1:1"], "isLearner": true}' '"members"' >added
response=$(await 1 cluster/member/add '{"peerURLs": ["http://127.0.0.1:2"], "isLearner": true}' 'too many\|"members"')
learners() { ready "$1" && ask "$1" cluster/member/list '{}' | grep -o isLearner | wc -l; }
counts="$(learners 1) $(learners 2) $(learners 3)"
echo "etcd $version: $response"
echo "learners according to n1, n2 and n3: $counts"
{ grep -q 'too many' <<<"$response" && [ "$counts" = "1 1 2" ]; } || {
  echo "this has changed"
  exit 1
}
echo "as described: one member applied the change that the others rejected"
