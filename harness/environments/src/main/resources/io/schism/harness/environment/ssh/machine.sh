# Functions for the shells that the harness opens on a machine, as root. A machine has one run at a time, in the folder $run.
PATH=$PATH:/usr/sbin:/sbin
home=/var/lib/schism
run=$home/run

# Whether the process of a file "PID START" is still the same one; sets pid.
alive() {
  local start line
  pid=
  { read -r pid start <"$1" && read -r line <"/proc/$pid/stat"; } 2>/dev/null || return 1
  set -- ${line##*) }
  [ "${20}" = "$start" ] && [ "$1" != Z ]
}

# Writes such a file about this very process.
sign() {
  local line
  read -r line <"/proc/$BASHPID/stat"
  set -- "$1" ${line##*) }
  echo "$BASHPID ${21}" >"$1"
}

# What keeps this machine from a run that needs these ports, a fact a line.
facts() {
  local each port
  echo "address $(set -- $connection; echo "${3:-}")"
  echo "identity $(cat /proc/sys/kernel/random/boot_id) $(readlink /proc/self/ns/net)"
  echo "processor $(uname -m)"
  echo "system $(. /etc/os-release 2>/dev/null; echo "${PRETTY_NAME:-Linux}, kernel $(uname -r), $(nproc) processors")"
  [ -e "$home/may-break" ] && echo "consent yes"
  for each in nft unshare setsid chroot tar timeout; do
    command -v "$each" >/dev/null || echo "lacks $each"
  done
  # What a dead run has left is removed before the ports are needed.
  alive "$run/node" || for port; do
    cat /proc/self/net/tcp{,6} 2>/dev/null | grep -qE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$port") [0-9A-F:]+ 0A " && echo "busy $port"
  done
  if alive "$run/guard"; then
    echo "taken $(cat "$run/name")"
  elif [ -d "$run" ] || [ -d "$run.over" ] || nft list table inet schism >/dev/null 2>&1; then
    echo "left $(cat "$run/name" "$run.over/name" 2>/dev/null)"
  fi
}

# Whether no thread of this process runs.
still() {
  local task line
  for task in "/proc/$1/task"/*/stat; do
    { read -r line <"$task"; } 2>/dev/null || continue
    [[ ${line##*) } == [TtZX]* ]] || return 1
  done
}

# What the node does: DEAD, or RUNNING or PAUSED and its process identifier.
state() {
  alive "$run/node" || { echo DEAD; return; }
  still "$pid" && echo "PAUSED $pid" || echo "RUNNING $pid"
}

# signal NAME PID; the process may have ended.
signal() {
  kill -"$1" "$2" 2>/dev/null || true
}

# Stops a process. Prints "stopped", unless it stood still before.
suspend_process() {
  local i
  still "$1" && return
  kill -STOP "$1" || return
  for ((i = 0; i < 1000; i++)); do
    still "$1" && echo stopped && return
    sleep 0.005
  done
  signal CONT "$1"
  false
}

# Starts a process to try things on, and prints its identifier. It ends within 30 s, even if it was left stopped.
sleeper() {
  local child name
  read -r child < <(exec timeout -s KILL 30 sh -c 'echo $$; exec sleep 30' 2>/dev/null)
  while read -r name <"/proc/$child/comm" && [ "$name" != sleep ]; do sleep 0.01; done
  echo "$child"
}

# blocked_ports ADDRESS SECONDS PORT...: prints each port that neither accepts nor refuses a connection in time.
blocked_ports() {
  local port said
  (
    for port in "${@:3}"; do
      {
        said=$(LC_ALL=C timeout "$2" bash --norc --noprofile -c 'true >"/dev/tcp/$0/$1"' "$1" "$port" 2>&1) ||
          [[ $said == *refused* ]] || echo "$port"
      } &
    done
    wait
  )
}

# round_trips ADDRESS PORT NUMBER: the microseconds until a port refuses, a line for each try.
round_trips() {
  local i from
  for ((i = 0; i < $3; i++)); do
    from=$EPOCHREALTIME
    { true >"/dev/tcp/$1/$2"; } 2>/dev/null
    echo $((${EPOCHREALTIME/[.,]/} - ${from/[.,]/}))
  done
}

# The mean microseconds of so many small writes, each synced, on the disk of the node.
sync_time() {
  local from=$EPOCHREALTIME
  dd if=/dev/zero of="$run/synced" bs=4096 count="$1" oflag=dsync status=none || return
  echo $(((${EPOCHREALTIME/[.,]/} - ${from/[.,]/}) / $1))
  rm "$run/synced"
}

# Waits up to so many seconds until the state of the node begins like this, and prints the last one seen.
await() {
  local i now
  for ((i = 0; i < $2 * 100; i++)); do
    now=$(state)
    [[ $now == $1* ]] && break
    sleep 0.01
  done
  echo "$now"
}

# Sends a signal to the node and to all that it has started.
tell() {
  ! alive "$run/node" || kill -"$1" -- "-$pid" 2>/dev/null || kill -"$1" "$pid" 2>/dev/null || true
}

# What a program of the run does first: ROOT NUMBER [NAME=VALUE]… PROGRAM [ARGUMENT]…, with so many variables.
# It belongs to nobody. It has its own root folder and mounts, which end with it.
enter='
  root=$1 number=$2
  shift 2
  mount --bind "$run/data" "$root/data" && mount --rbind /dev "$root/dev" && mount -t proc proc "$root/proc" || exit
  exec env -i PATH=/usr/bin HOME=/tmp "${@:1:number}" \
    "$(command -v chroot)" --userspec=65534:65534 --groups=65534 "$root" "${@:number+1}"
'

# Puts this very process into the control groups of the node.
join() {
  local group
  [ ! -e "$run/joins" ] || while read -r group; do
    echo $$ >"$group/cgroup.procs" || return
  done <"$run/joins"
}

# Starts the node and prints its state when it runs. Takes what "enter" takes.
launch() {
  local i name
  setsid unshare --mount --propagation private bash --norc --noprofile -c \
    "run=$run; $(declare -f sign join); sign $run/node && join || exit; $enter" schism-node "$@" >>"$run/log" 2>&1 </dev/null &
  disown
  for ((i = 0; i < 1000; i++)); do
    if alive "$run/node" && read -r name <"/proc/$pid/comm"; then
      case $name in setsid | unshare | bash | env | chroot) ;; *) break ;; esac
    fi 2>/dev/null
    kill -0 $! 2>/dev/null || break
    sleep 0.01
  done
  state
}

# Runs a tool beside the node to its end. Takes what "enter" takes.
once() {
  timeout -k 1 15 unshare --mount --propagation private bash --norc --noprofile -c "run=$run; $enter" schism-tool "$@"
}

# Deletes the data of a dead node and prints how many bytes that were.
wipe() {
  du -sb "$run/data" | cut -f 1 && find "$run/data" -mindepth 1 -delete
}

# Writes standard input to a file in a new folder of the data.
deposit() {
  mkdir "$run/data/$1" && cat >"$run/data/$1/$2" && chown -R 65534:65534 "$run/data/$1"
}

# Deletes all data but this folder, whose content takes its place. Prints nothing when there is no such folder.
replace() {
  [ -d "$run/data/$1" ] || return 0
  find "$run/data" -mindepth 1 -maxdepth 1 ! -name "$1" -exec rm -rf {} + \
    && find "$run/data/$1" -mindepth 1 -maxdepth 1 -exec mv -t "$run/data" {} + \
    && rmdir "$run/data/$1" && echo replaced
}

# The place of a folder of the run.
place() {
  echo "$run/$1"
}

# Unpacks a root folder from standard input.
unpack() {
  mkdir -p "$run/$1"/{dev,proc} && tar -xf - --strip-components=1 -C "$run/$1"
}

# Writes standard input to a file that only the node can read.
receive() {
  mkdir -p "${1%/*}" && (umask 077 && cat >"$1") && chown 65534:65534 "$1"
}

# What control groups need of the kernel.
note() {
  printf '%s\n' "${@:2}" >"$run/$1"
}
change() {
  printf %s "$2" >"$1"
}
under() {
  find "$1" -mindepth 1 -maxdepth 1 -type d 2>/dev/null | sort
}

# The log of the node: its last lines, its size, and all of it as it grows until the input ends.
recent() {
  tail -n "$1" "$run/log"
}
size() {
  stat -c %s "$run/log"
}
follow() {
  tail -c +1 -F "$run/log" 2>/dev/null &
  read -r _
  kill $!
}

# Makes a network device of our own, unless it is there. What is sent to it passes its queue, and then leaves by the card that it was meant for.
device() {
  ip link show "$1" >/dev/null 2>&1 && return
  modprobe ifb numifbs=0 2>/dev/null # otherwise the module brings two devices
  ip link add name "$1" type ifb || return
  ip link set "$1" addrgenmode none 2>/dev/null
  ip link set "$1" up
}

# detour CHAIN ADDRESS DEVICE PRIORITY CONDITION: sends the packets of the run for this address through such a device.
detour() {
  [[ $(ip -o route get "$2") =~ \ dev\ ([^ ]+) ]] || return
  nft -f - <<END
add chain netdev schism $1 { type filter hook egress device "${BASH_REMATCH[1]}" priority $4; }
add rule netdev schism $1 ip daddr $2 tcp dport @peers $5 fwd to "$3"
add rule netdev schism $1 ip daddr $2 tcp sport @peers $5 fwd to "$3"
END
}

# Ends a detour, if it was begun.
end_detour() {
  ! nft list chain netdev schism "$1" >/dev/null 2>&1 || nft delete chain netdev schism "$1"
}

# Makes the machine whole again, what hurts most first.
undo() {
  local name
  nft delete table inet schism 2>/dev/null
  nft delete table netdev schism 2>/dev/null
  for name in $(ip -o link show type ifb 2>/dev/null | grep -oE ' schism[0-9]+:'); do
    ip link delete "${name%:}"
  done
  erase "$run.over"
  # After this, a node that is just starting cannot sign any more, and gives up.
  mv -T "$run" "$run.over" 2>/dev/null
  erase "$run.over"
}

# Kills the node of a run and removes the folder of that run.
erase() {
  local i run=$1 groups
  groups=$(cat "$run/groups" 2>/dev/null)$'\n'
  for ((i = 0; i < 500; i++)); do
    tell KILL
    swept 2>/dev/null && ! alive "$run/node" && break
    sleep 0.01
  done
  rm -rf --one-file-system "$run"
}

# The rules of a run match only its own ports, and forget these after ten seconds.
ports() {
  # Only packet faults need this table, and not every kernel has its family.
  nft -f - 2>/dev/null <<END
add table netdev schism
add set netdev schism peers { type inet_service; flags timeout; timeout 10s; }
flush set netdev schism peers
add element netdev schism peers { $1 }
END
  nft -f - <<END
flush set inet schism peers
flush set inet schism clients
add element inet schism peers { $1 }
add element inet schism clients { $2 }
END
}

# Takes the machine for a run, and makes it whole again as soon as the harness says so or has been silent for ten seconds.
# guard RUN PEER-PORTS CLIENT-PORTS; then "on" every few seconds, and "end".
guard() {
  local word new
  trap '' HUP INT TERM PIPE
  alive "$run/guard" || undo
  new=$(mktemp -d "$home/new.XXXXXX") && mkdir "$new/data" && chmod 755 "$new" && chown 65534:65534 "$new/data" && : >"$new/log" || return
  echo "$1" >"$new/name"
  sign "$new/guard"
  mv -T "$new" "$run" 2>/dev/null || {
    rm -rf "$new"
    echo "another run has just taken it"
    return
  }
  nft -f - <<END && ports "$2" "$3" && echo guarded
add table inet schism
delete table inet schism
add table inet schism
add set inet schism peers { type inet_service; flags timeout; timeout 10s; }
add set inet schism clients { type inet_service; flags timeout; timeout 10s; }
END
  while read -r -t 10 word && [ "$word" = on ]; do
    ports "$2" "$3" || ports "$2" "$3" || break
  done
  [ "$word" = end ] || logger -t schism "the harness of run $1 is gone; its node, rules and files are removed"
  undo
  echo whole
}
