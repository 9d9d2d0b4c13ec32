#!/bin/bash
# Makes machines out of network namespaces until its standard input ends: machines.sh FOLDER NUMBER [sshd]
# Prints "ready" when FOLDER/ssh reaches them as m1, m2, … Each has its own network, /var/lib and /run.
# With "sshd", FOLDER/ssh is the real one, with a key and a configuration of its own; otherwise it just enters the namespaces.
# $PREPARE is run on each machine before its sshd starts with $SSHD_OPTIONS.
# The kernel removes everything with the last process, even after kill -9.
set -eu
PATH=$PATH:/usr/sbin:/sbin
folder=$1 number=$2 kind=${3:-}
holders=()
trap 'kill -KILL "${holders[@]}" 2>/dev/null || true' EXIT

# A process that holds new namespaces; sets pid.
hold() {
  unshare --net --mount --propagation private sh -c 'echo >"$1"; exec sleep infinity' hold "$folder/$1.up" </dev/null >/dev/null 2>&1 &
  pid=$!
  holders+=("$pid")
  until [ -e "$folder/$1.up" ]; do
    kill -0 "$pid" || exit
    sleep 0.01
  done
}
inside() {
  nsenter --target "$pid" --net --mount "$@"
}

# Several such scripts may run at the same time.
seed=$$
until net=10.$((200 + seed / 250 % 50)).$((seed % 250)) && [ -z "$(ip route show "$net.0/24")" ]; do seed=$((seed + 1)); done
hold switch
switch=$pid
inside ip link add bridge type bridge
inside ip link set bridge up
ip link add "schism$$" type veth peer name host netns "$switch"
ip address add "$net.254/24" dev "schism$$"
ip link set "schism$$" up
inside ip link set host master bridge up

if [ "$kind" = sshd ]; then
  ssh-keygen -q -t ed25519 -N '' -f "$folder/host-key"
  ssh-keygen -q -t ed25519 -N '' -f "$folder/key"
fi
for i in $(seq "$number"); do
  hold "m$i"
  echo "$pid $net.254 50000 $net.$i 22" >"$folder/m$i"
  inside ip link set lo up
  inside ip link add eth0 type veth peer name "m$i" netns "$switch"
  inside ip address add "$net.$i/24" dev eth0
  inside ip link set eth0 up
  nsenter --target "$switch" --net ip link set "m$i" master bridge up
  inside mount -t tmpfs none /var/lib
  inside mount -t tmpfs none /run
  inside mkdir /var/lib/schism
  inside touch /var/lib/schism/may-break
  if [ "$kind" = sshd ]; then
    inside mkdir /run/sshd
    inside cp "$folder/key.pub" /run/ # every user may read it there
    inside bash -c "${PREPARE:-}"
    # Not through the function: that would be a shell, and sshd would outlive it.
    # shellcheck disable=SC2086 # several options in one variable
    nsenter --target "$pid" --net --mount "$(command -v sshd)" -D -f /dev/null -h "$folder/host-key" -o PidFile=none -o UsePAM=no -o StrictModes=no \
      -o AuthorizedKeysFile=/run/key.pub ${SSHD_OPTIONS:-} </dev/null >"$folder/m$i.log" 2>&1 &
    holders+=($!)
    echo "$net.$i $(cut -d' ' -f1,2 "$folder/host-key.pub")" >>"$folder/known-hosts"
    printf 'Host m%s\n  HostName %s\n' "$i" "$net.$i" >>"$folder/config"
    until (: >"/dev/tcp/$net.$i/22") 2>/dev/null; do sleep 0.02; done
  fi
done

if [ "$kind" = sshd ]; then
  printf 'Host *\n  IdentityFile %s/key\n  IdentitiesOnly yes\n  UserKnownHostsFile %s/known-hosts\n' "$folder" "$folder" >>"$folder/config"
  printf '#!/bin/sh\nexec ssh -F %s/config "$@"\n' "$folder" >"$folder/ssh"
else
  cat >"$folder/ssh" <<EOF
#!/bin/bash
while [[ \$1 == -* ]]; do
  case \$1 in -[oS]) shift 2 ;; *) shift ;; esac
done
read -r pid SSH_CONNECTION <"$folder/\$1" || { echo "ssh: Could not resolve hostname \$1: Name or service not known"; exit 255; }
export SSH_CONNECTION
shift
exec nsenter --target "\$pid" --net --mount sh -c "\$*"
EOF
fi
chmod +x "$folder/ssh"
echo ready
cat >/dev/null
