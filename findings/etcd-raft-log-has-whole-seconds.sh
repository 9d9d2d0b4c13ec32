#!/usr/bin/env bash
# etcd: 3.4 logs Raft events in whole seconds and other events in microseconds, so timestamps misorder the log.
#
# etcd 3.4.23 (Debian 12), default logger. Raft's timestamps are truncated, so they are up to a second early. On a
# timeline built from the timestamps, a member can win an election before its process starts. Observed, in file order:
#   2026-12-26 06:06:42.049867 I | etcdmain: etcd Version: 3.4.23
#   raft2026/12/26 06:06:42 INFO: 4a45cdebe229b12d became leader at term 2
# With --logger zap, both lines have milliseconds and are in order.
# Requires apt-get with the package lists of Debian 12. Nothing is installed.
set -euo pipefail
version=3.4.23
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
apt-get -qq download "etcd-server=$version-*" 2>/dev/null
dpkg -x etcd-server_*.deb .
export LC_ALL=C TZ=UTC
port=$((20000 + RANDOM % 10000)) && client=http://127.0.0.1:$port && peer=http://127.0.0.1:$((port + 1))

run() { # FLAG…: starts a new member, and writes its first line and its election to the file "events"
  rm -rf data && : >log
  # Start just after a full second, with a short election timeout, so that the election falls in the same second.
  sleep "$(date +%N | awk '{ print 1 - $1 / 1e9 }')"
  usr/bin/etcd --data-dir data --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" \
    --heartbeat-interval 10 --election-timeout 100 "$@" >log 2>&1 &
  for _ in $(seq 300); do
    if grep -q 'became leader' log; then break; fi
    sleep 0.1
  done
  kill $! && wait $! 2>/dev/null || true
  grep -E 'etcd Version|"starting an etcd server"|became leader' log >events
}

by_time() { # prints the lines of "events" in the order of their timestamps
  sed -E 's#^raft([0-9]+)/([0-9]+)/#\1-\2-#' events | sort
}

for _ in $(seq 10); do # a slow start can push the election into the next second
  run
  if by_time | sed -n 1p | grep -q 'became leader'; then break; fi
done
echo "etcd $version, in file order:" && cat events
echo "sorted by time:" && by_time
default=$(cat events) && earliest=$(by_time | sed -n 1p)
run --logger zap
echo "with --logger zap:" && cut -c 1-150 events
{
  sed -n 1p <<<"$default" | grep -Eq '^[0-9-]{10} [0-9:]{8}\.[0-9]{6} .*etcd Version' &&
    sed -n 2p <<<"$default" | grep -Eq '^raft[0-9/]{10} [0-9:]{8} .*became leader' &&
    grep -q 'became leader' <<<"$earliest" &&
    [ "$(grep -Ec '"ts":"[0-9T:-]{19}\.[0-9]{3}Z"' events)" = 2 ] && sort -c events
} || {
  echo "this has changed"
  exit 1
}
echo "as described: by its timestamp, the election precedes the start"
