#!/usr/bin/env bash
# etcd: a leader warns about late heartbeats after a short pause, but not always after one that costs it the leadership.
#
# etcd 3.7.5, three members, default timeouts. "leader failed to send out heartbeat on time" is logged only when the
# next heartbeat is sent. A paused leader that resumes and learns of the new term first never sends that heartbeat.
# This is a race: in one series, 4 of 10 pauses of 3 s had no warning. Observed, with SIGSTOP and SIGCONT:
#   pause of 0.5 s: still the leader, 2 warnings
#   pause of 3 s: deposed, 0 warnings
# The longest delay in these warnings is therefore not an upper bound on the pauses of a leader.
# Requires curl, Go 1.26 and access to its module proxy.
set -euo pipefail
version=3.7.5
work=$(mktemp -d)
trap 'kill -KILL $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
cd "$work"
go mod init example.com/finding 2>/dev/null # "go install" rejects etcd's replace directives
export CGO_ENABLED=0 GOFLAGS="-mod=mod -trimpath"
go get "go.etcd.io/etcd/server/v3@v$version" 2>/dev/null
go build -ldflags "-s -w" -o . go.etcd.io/etcd/server/v3

port=$((20000 + RANDOM % 10000))
url() { echo "http://127.0.0.1:$((port + $1))"; } # 0 to 2 for clients, 3 to 5 for peers
for member in 0 1 2; do
  client=$(url "$member") && peer=$(url $((member + 3)))
  ./server --name "m$member" --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
    --initial-cluster "m0=$(url 3),m1=$(url 4),m2=$(url 5)" >"log$member" 2>&1 &
  pids[member]=$!
done

leader() { # waits until exactly one member claims to be the leader, and prints its number
  for _ in $(seq 150); do
    claims=$(for member in 0 1 2; do
      if curl -sf "$(url "$member")/metrics" | grep -x 'etcd_server_is_leader 1' >/dev/null; then echo "$member"; fi
    done)
    if [ ${#claims} = 1 ]; then echo "$claims" && return; fi
    sleep 0.2
  done
  echo "there is no leader" >&2
  return 1
}

warnings() { grep -c 'failed to send out heartbeat on time' "log$1" || true; }

shows() { # SECONDS OUTCOME: pauses the leader up to 30 times, until the outcome matches the pattern
  for _ in $(seq 30); do
    old=$(leader) || exit 1
    sleep 0.5 # lets a new leader send its first heartbeats
    before=$(warnings "$old")
    kill -STOP "${pids[old]}" && sleep "$1" && kill -CONT "${pids[old]}"
    sleep 1
    new=$(leader) || exit 1
    if [ "$new" = "$old" ]; then role="still the leader"; else role=deposed; fi
    outcome="$role, $(($(warnings "$old") - before)) warnings"
    echo "pause of $1 s: $outcome"
    if [[ $outcome =~ $2 ]]; then return; fi
  done
  return 1
}

echo "etcd $version"
{ shows 0.5 'still the leader, [1-9]' && shows 3 'deposed, 0 '; } || {
  echo "this has changed"
  exit 1
}
echo "as described: the harmless pause has a warning, and the one that caused an election has none"
