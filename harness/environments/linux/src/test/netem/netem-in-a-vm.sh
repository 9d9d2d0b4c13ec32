#!/usr/bin/env bash
# Tests the tc netem packet faults in an emulated VM whose kernel has netem. Takes a minute or two, installs nothing,
# and needs neither root nor Docker. Requires qemu-system-x86, busybox-static, cpio, kmod and a Debian package mirror.
#
#   harness/environments/linux/src/test/netem/netem-in-a-vm.sh [DIR]
#
# DIR caches the kernel and the initramfs between runs. Without it, a temporary directory is used.
set -euo pipefail
home=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../../../../.." && pwd -P)
if [ $# -gt 0 ]; then
  work=$1
else
  work=$(mktemp -d /tmp/schism-netem-XXXXXX)
  trap 'rm -rf "$work"' EXIT
fi
"$home/harness/environments/linux/src/test/netem/make-vm.sh" "$work"
cd "$home"
SCHISM_NETEM_VM=$(cd "$work" && pwd -P) mvn -q -Pit -DskipUnitTests -pl harness/environments/linux -am verify -Dit.test=NetemMachineIT -Dfailsafe.failIfNoSpecifiedTests=false
