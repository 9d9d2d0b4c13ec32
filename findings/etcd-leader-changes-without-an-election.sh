#!/usr/bin/env bash
# etcd: etcd_server_leader_changes_seen_total increases although the leader and the term stay the same.
#
# etcd 3.7.5. A follower that hears nothing for an election timeout starts a pre-vote and forgets its leader. If no
# other member responds and the leader returns, the follower counts finding the same leader again as a change. Observed:
#   before: term 2, leader changes: 1
#   after:  term 2, leader changes: 2
# Members of one cluster therefore report different counts, and an alert on this counter can fire without an election.
# Requires Go 1.26, access to its module proxy, and curl.
set -euo pipefail
version=3.7.5
work=$(mktemp -d)
trap 'kill -KILL $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
cd "$work"
go mod init example.com/finding 2>/dev/null # "go install" rejects etcd's replace directives
export CGO_ENABLED=0 GOFLAGS="-mod=mod -trimpath"
go get "go.etcd.io/etcd/server/v3@v$version" 2>/dev/null
go build -o . go.etcd.io/etcd/server/v3

declare -A pids
for n in 1 2 3; do
  ./server --name "n$n" --data-dir "n$n" \
    --listen-client-urls "http://127.0.0.1:2471$n" --advertise-client-urls "http://127.0.0.1:2471$n" \
    --listen-peer-urls "http://127.0.0.1:2481$n" --initial-advertise-peer-urls "http://127.0.0.1:2481$n" \
    --initial-cluster n1=http://127.0.0.1:24811,n2=http://127.0.0.1:24812,n3=http://127.0.0.1:24813 2>"n$n.log" &
  pids[$n]=$!
done

metric() { curl -sf -m 5 "http://127.0.0.1:2471$1/metrics" | awk -v name="$2" '$1 == name { print $2 }'; }
field() { curl -sf -m 5 -d '{}' "http://127.0.0.1:2471$1/v3/maintenance/status" | grep -o "\"$2\":\"[0-9]*" | grep -o '[0-9]*$'; }
await() {
  for _ in $(seq 600); do
    [ "$(metric "$1" "$2")" != "$3" ] || return 0
    sleep 0.1
  done
  echo "$2 of n$1 did not become $3" >&2
  exit 1
}

for n in 1 2 3; do await "$n" etcd_server_has_leader 1; done
follower=1
[ "$(metric 1 etcd_server_is_leader)" = 0 ] || follower=2
others=()
for n in 1 2 3; do [ "$n" = "$follower" ] || others+=("${pids[$n]}"); done
term=$(field $follower raftTerm) leader=$(field $follower leader)
changes=$(metric $follower etcd_server_leader_changes_seen_total)
echo "before: term $term, leader changes: $changes"

kill -STOP "${others[@]}"
await $follower etcd_server_has_leader 0
kill -CONT "${others[@]}"
await $follower etcd_server_has_leader 1

changes_after=$(metric $follower etcd_server_leader_changes_seen_total)
echo "after:  term $(field $follower raftTerm), leader changes: $changes_after"
if [ "$(field $follower raftTerm)" != "$term" ] || [ "$(field $follower leader)" != "$leader" ]; then
  echo "a real election took place; run this again" >&2
  exit 1
fi
[ "$changes_after" -gt "$changes" ]
