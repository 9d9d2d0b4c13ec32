#!/usr/bin/env bash
# Runs a command as if on a machine that shares only a socket with its Docker engine, and that has no nft. The engine has
# its own network and mount namespaces, and copies of the given images. Fails if a run leaves anything in it.
# With WITHOUT_FUSE=1, the engine has no /dev/fuse.
#
#   isolated-engine.sh 'IMAGE...' COMMAND...
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin
read -ra images <<<"$1"
shift
work=$(mktemp -d /tmp/schism-engine-XXXXXX)
socket=unix://$work/docker.sock
mkdir "$work/data"
unshare --net --mount sh -c "mount -t tmpfs none /run && mount -t tmpfs none $work/data && ip link set lo up &&
  ${WITHOUT_FUSE:+mount --bind $work/log /dev/fuse &&} exec dockerd -H $socket --data-root $work/data" >"$work/log" 2>&1 </dev/null &
engine=$!
trap 'kill $engine; wait $engine || true; rm -rf "$work"' EXIT
until docker -H "$socket" info >/dev/null 2>&1; do
  kill -0 $engine || { tail -n 5 "$work/log" && exit 70; }
  sleep 0.5
done
docker save "${images[@]}" | docker -H "$socket" load --quiet
export DOCKER_HOST=$socket
code=0
# shellcheck disable=SC2016 # the inner shell expands them
unshare --mount sh -c 'mount --bind /dev/null "$(command -v nft)" && exec "$@"' sh "$@" || code=$?
left=$(docker ps -aq && docker volume ls -q && docker network ls -q --filter type=custom)
[ -z "$left" ] || { echo "left behind: $left" && exit 70; }
exit $code
