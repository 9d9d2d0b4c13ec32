#!/usr/bin/env bash
# Runs a command as nobody, in the group of the Docker socket, with DIRECTORY as its home. The build may be in root's
# home, so the command may read any file; it has no other capability. Needs root.
#
#   ordinary-user.sh DIRECTORY COMMAND...
set -euo pipefail
export HOME=$1
shift
chown -R 65534 "$HOME"
# Without the secure bit, access(2) would ignore the capability.
exec setpriv --reuid 65534 --regid 65534 --groups "$(stat -L -c %g /var/run/docker.sock)" \
  --securebits +no_setuid_fixup --inh-caps +dac_read_search --ambient-caps +dac_read_search "$@"
