#!/usr/bin/env bash
# Runs a command with three Debian virtual machines, which $SCHISM_SSH reaches as m1, m2 and m3. Run it as root:
#
#   virtual-machines.sh DIR ./schism test --env ssh --hosts m1,m2,m3 --system etcd --faults packet:delay \
#     --fault-interval 12s --rate 4 --call-timeout 3s --set heartbeat=400ms --set election-timeout=4s
#
# The machines are emulated, so injecting a fault takes seconds.
# Unlike the tests' network namespaces, they have netem, separate clocks and cgroup v2.
# Fails if the command leaves anything behind on them.
# Needs qemu-system-x86, mmdebstrap and cpio. DIR caches their file system.
# The network is private, so build Schism first.
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin
[ $# -ge 2 ] || { echo "usage: $0 DIR COMMAND…" >&2; exit 64; }
mkdir -p "$1"
cache=$(realpath "$1")

build() (
  cd "$cache"
  mmdebstrap --quiet --variant=essential --include=linux-image-cloud-amd64,openssh-server,nftables,iproute2,mount bookworm root
  mv root/boot/vmlinuz-* vmlinuz
  rm -r root/boot root/usr/share/{doc,man,locale}
  ssh-keygen -q -t ed25519 -N '' -f key
  install -D key.pub root/root/.ssh/authorized_keys
  install -D /dev/null root/var/lib/schism/may-break
  cat >root/init <<'END'
#!/bin/bash
export PATH=/usr/sbin:/usr/bin
# The kernel's initial root file system is not an ordinary mount.
[ $# = 1 ] || { mount --bind / /mnt && cd /mnt && mount --move . / && exec chroot . /init again; }
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t cgroup2 cgroup2 /sys/fs/cgroup
echo +cpu +memory >/sys/fs/cgroup/cgroup.subtree_control
mount -t devtmpfs dev /dev
ln -s /proc/self/fd /dev/fd
modprobe -a virtio_pci virtio_net
ip link set eth0 name ens3 up
ip link set lo up
ip address add "10.0.0.$number/24" dev ens3
tc qdisc add dev ens3 root fq_codel
mkdir -p /run/sshd
/usr/sbin/sshd -D -o UsePAM=no
END
  chmod +x root/init
  echo "10.0.0.* $(cut -d ' ' -f 1,2 root/etc/ssh/ssh_host_ed25519_key.pub)" >known-hosts
  printf 'Host m%s\n  HostName 10.0.0.%s\n' 1 1 2 2 3 3 >config
  printf 'Host *\n  IdentityFile %s/key\n  UserKnownHostsFile %s/known-hosts\n' "$cache" "$cache" >>config
  printf '#!/bin/sh\nexec ssh -F %s/config "$@"\n' "$cache" >ssh
  chmod +x ssh
  (cd root && find . | cpio -o -H newc --quiet) >initramfs
  rm -r root
)
if [ -z "${IN_NETWORK_NAMESPACE:-}" ]; then
  [ -e "$cache/initramfs" ] || build
  IN_NETWORK_NAMESPACE=yes exec unshare --net "$0" "$@"
fi

export SCHISM_SSH=$cache/ssh
trap 'kill $(jobs -p)' EXIT
ip link set lo up
ip link add name switch up type bridge
ip address add 10.0.0.254/24 dev switch
for i in 1 2 3; do
  ip tuntap add "tap$i" mode tap
  ip link set "tap$i" master switch up
  qemu-system-x86_64 -accel tcg -cpu qemu64 -m 2500 -nodefaults -display none -no-reboot -serial "file:$cache/m$i.log" \
    -netdev "tap,id=net,ifname=tap$i,script=no,downscript=no" -device "virtio-net-pci,netdev=net,mac=52:54:00:00:00:0$i" \
    -kernel "$cache/vmlinuz" -initrd "$cache/initramfs" -append "console=ttyS0 quiet mitigations=off panic=-1 number=$i" </dev/null &
done
snapshot() {
  for i in 1 2 3; do
    "$SCHISM_SSH" -n "m$i" 'nft list ruleset; ip -o link; tc qdisc; ls -A /var/lib/schism; find /sys/fs/cgroup -type d' || return
  done
}
until before=$(snapshot 2>/dev/null); do
  [ $SECONDS -lt 90 ] || { echo "the machines did not start; see $cache/m1.log" >&2; exit 70; }
  sleep 1
done
code=0
"${@:2}" || code=$?
diff <(echo "$before") <(snapshot) || { echo "the command left the above on the machines" >&2; exit 70; }
exit $code
