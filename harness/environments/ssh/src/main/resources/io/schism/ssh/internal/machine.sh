# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with the scripts that precede it
# Functions for the root shells that the harness opens on a host. A host serves one run at a time, with state in $run.
PATH=$PATH:/usr/sbin:/sbin
home=/var/lib/schism
run=$home/run

# alive PIDFILE: succeeds if the process in the file ("PID START_TIME") is still alive. Sets pid.
alive() {
  local start line
  pid=
  { read -r pid start <"$1" && read -r line <"/proc/$pid/stat"; } 2>/dev/null || return 1
  set -- ${line##*) }
  [ "${20}" = "$start" ] && [ "$1" != Z ]
}

# write_pidfile PIDFILE: records the PID and start time of the current process.
write_pidfile() {
  local line
  read -r line <"/proc/$BASHPID/stat"
  set -- "$1" ${line##*) }
  echo "$BASHPID ${21}" >"$1"
}

# facts PORT...: prints one "name value" line per fact that decides whether this host can serve a run on these ports.
facts() {
  local each port
  echo "address $(set -- $connection; echo "${3:-}")"
  echo "identity $(cat /proc/sys/kernel/random/boot_id) $(readlink /proc/self/ns/net)"
  echo "processor $(uname -m)"
  echo "system $(. /etc/os-release 2>/dev/null; echo "${PRETTY_NAME:-Linux}, kernel $(uname -r), $(nproc) CPUs")"
  [ -e "$home/may-break" ] && echo "consent yes"
  for each in nft unshare setsid chroot tar timeout; do
    command -v "$each" >/dev/null || echo "lacks $each"
  done
  # Ignore busy ports while a node is alive: the node of a dead run is killed before the ports are needed.
  alive "$run/node" || for port; do
    cat /proc/self/net/tcp{,6} 2>/dev/null | grep -qE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$port") [0-9A-F:]+ 0A " && echo "busy $port"
  done
  if alive "$run/guard"; then
    echo "taken $(cat "$run/name")"
  elif [ -d "$run" ] || [ -d "$run.over" ] || nft list table inet schism >/dev/null 2>&1; then
    echo "left $(cat "$run/name" "$run.over/name" 2>/dev/null)"
  fi
}

# is_stopped PID: succeeds if no thread of the process is running.
is_stopped() {
  local task line
  for task in "/proc/$1/task"/*/stat; do
    { read -r line <"$task"; } 2>/dev/null || continue
    [[ ${line##*) } == [TtZX]* ]] || return 1
  done
}

# Prints the node's state: "DEAD", "RUNNING PID" or "PAUSED PID".
state() {
  alive "$run/node" || { echo DEAD; return; }
  is_stopped "$pid" && echo "PAUSED $pid" || echo "RUNNING $pid"
}

# signal NAME PID: sends a signal, and succeeds even if the process has exited.
signal() {
  kill -"$1" "$2" 2>/dev/null || true
}

# suspend_process PID: stops the process. Prints "stopped" unless it was already stopped.
suspend_process() {
  local i
  is_stopped "$1" && return
  kill -STOP "$1" || return
  for ((i = 0; i < 1000; i++)); do
    is_stopped "$1" && echo stopped && return
    sleep 0.005
  done
  signal CONT "$1"
  false
}

# Starts a sleep process for probing and prints its PID. The process is killed after 30 s, even if it is stopped.
sleeper() {
  local child name
  read -r child < <(exec timeout -s KILL 30 sh -c 'echo $$; exec sleep 30' 2>/dev/null)
  while read -r name <"/proc/$child/comm" && [ "$name" != sleep ]; do sleep 0.01; done
  echo "$child"
}

# blocked_ports ADDRESS SECONDS PORT...: prints each port that neither accepts nor refuses a connection in time.
blocked_ports() {
  local port error
  (
    for port in "${@:3}"; do
      {
        error=$(LC_ALL=C timeout "$2" bash --norc --noprofile -c 'true >"/dev/tcp/$0/$1"' "$1" "$port" 2>&1) ||
          [[ $error == *refused* ]] || echo "$port"
      } &
    done
    wait
  )
}

# round_trips ADDRESS PORT COUNT: connects to a closed port COUNT times and prints each round trip in microseconds.
round_trips() {
  local i from
  for ((i = 0; i < $3; i++)); do
    from=$EPOCHREALTIME
    { true >"/dev/tcp/$1/$2"; } 2>/dev/null
    echo $((${EPOCHREALTIME/[.,]/} - ${from/[.,]/}))
  done
}

# sync_time COUNT: prints the mean latency of COUNT small synchronous writes on the node's disk, in microseconds.
sync_time() {
  local from=$EPOCHREALTIME
  dd if=/dev/zero of="$run/synced" bs=4096 count="$1" oflag=dsync status=none || return
  echo $(((${EPOCHREALTIME/[.,]/} - ${from/[.,]/}) / $1))
  rm "$run/synced"
}

# await STATE SECONDS: waits until the node is in that state or the timeout expires, and prints the last state seen.
await() {
  local i now
  for ((i = 0; i < $2 * 100; i++)); do
    now=$(state)
    [[ $now == $1* ]] && break
    sleep 0.01
  done
  echo "$now"
}

# signal_node NAME: sends a signal to the node's process group.
signal_node() {
  ! alive "$run/node" || kill -"$1" -- "-$pid" 2>/dev/null || kill -"$1" "$pid" 2>/dev/null || true
}

# Script that runs a program in a chroot, as uid 65534. Its mounts are private and disappear when it exits.
# Arguments: ROOT COUNT [NAME=VALUE]… PROGRAM [ARGUMENT]…, where COUNT is the number of environment variables.
enter='
  root=$1 number=$2
  shift 2
  mount --bind "$run/data" "$root/data" && mount --rbind /dev "$root/dev" && mount -t proc proc "$root/proc" || exit
  exec env -i PATH=/usr/bin HOME=/tmp "${@:1:number}" \
    "$(command -v chroot)" --userspec=65534:65534 --groups=65534 "$root" "${@:number+1}"
'

# Moves the current process into the node's cgroup, if the run has one.
join() {
  [ ! -e "$run/group" ] || echo $$ >"$(<"$run/group")/cgroup.procs"
}

# Starts the node, waits for its program to be executed, and prints its state. Takes the same arguments as $enter.
launch() {
  local i name
  : >>"$run/log"
  stat -c %s "$run/log" >"$run/log-offset"
  setsid unshare --mount --propagation private bash --norc --noprofile -c \
    "run=$run; $(declare -f write_pidfile join); write_pidfile $run/node && join || exit; $enter" schism-node "$@" >>"$run/log" 2>&1 </dev/null &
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

# Runs a tool to completion with access to the node's data. Takes the same arguments as $enter.
run_tool() {
  timeout -k 1 15 unshare --mount --propagation private bash --norc --noprofile -c "run=$run; $enter" schism-tool "$@"
}

# Deletes the data of a dead node and prints its size in bytes.
wipe() {
  du -sb "$run/data" | cut -f 1 && find "$run/data" -mindepth 1 -delete
}

# erase: deletes the data, and prints something if there was any.
erase() {
  ls -A "$run/data" && wipe >/dev/null
}

# put_data_file DIR NAME: writes stdin to a file in a new subdirectory of the data directory.
put_data_file() {
  mkdir "$run/data/$1" && cat >"$run/data/$1/$2" && chown -R 65534:65534 "$run/data/$1"
}

# replace DIR: replaces the node's data with the contents of this subdirectory. Prints nothing if it does not exist.
replace() {
  [ -d "$run/data/$1" ] || return 0
  find "$run/data" -mindepth 1 -maxdepth 1 ! -name "$1" -exec rm -rf {} + \
    && find "$run/data/$1" -mindepth 1 -maxdepth 1 -exec mv -t "$run/data" {} + \
    && rmdir "$run/data/$1" && echo replaced
}

# run_path NAME: prints the absolute path of an entry in the run's directory.
run_path() {
  echo "$run/$1"
}

# unpack NAME: extracts a root file system from the tar archive on stdin.
unpack() {
  mkdir -p "$run/$1"/{dev,proc} && tar -xf - --strip-components=1 -C "$run/$1"
}

# receive PATH: writes stdin to a file that only the node can read.
receive() {
  mkdir -p "${1%/*}" && (umask 077 && cat >"$1") && chown 65534:65534 "$1"
}

# Prints the root of the cgroup hierarchy, of version 2 or 1, that has CPU quotas. Prints nothing if there is none.
cpu_hierarchy() {
  if grep -qsw cpu /sys/fs/cgroup/cgroup.controllers && [ -w /sys/fs/cgroup/cgroup.subtree_control ]; then
    echo /sys/fs/cgroup
  elif [ -w /sys/fs/cgroup/cpu/cpu.cfs_quota_us ]; then
    echo /sys/fs/cgroup/cpu
  fi
}

# create_group NAME: creates the node's cgroup, if the host has CPU quotas. Records it first, so that erase finds it.
create_group() {
  local root
  root=$(cpu_hierarchy)
  [ -n "$root" ] || return 0
  [ ! -e "$root/cgroup.subtree_control" ] || echo +cpu >"$root/cgroup.subtree_control" || return
  echo "$root/$1" >"$run/group" && mkdir -p "$root/$1"
}

# limit_cpu QUOTA PERIOD: limits the node to QUOTA microseconds of CPU time per PERIOD. The quota "max" is no limit.
limit_cpu() {
  local group
  group=$(<"$run/group") || return
  if [ -e "$group/cpu.max" ]; then
    echo "$1 $2" >"$group/cpu.max"
  else
    echo "$2" >"$group/cpu.cfs_period_us" && echo "${1/max/-1}" >"$group/cpu.cfs_quota_us"
  fi
}

# Prints the number of periods in which the node has used up its quota.
throttled_periods() {
  sed -n 's/^nr_throttled //p' "$(<"$run/group")/cpu.stat"
}

# Access to the node's log. follow streams the whole log until stdin is closed.
log_tail() {
  tail -n "$1" "$run/log"
}

# process_log LINES: prints the last lines that the node's latest process logged.
process_log() {
  tail -c "+$(($(<"$run/log-offset") + 1))" "$run/log" | tail -n "$1"
}
log_size() {
  stat -c %s "$run/log"
}
follow() {
  tail -c +1 -F "$run/log" 2>/dev/null &
  read -r _
  kill $!
}

# device NAME: creates an ifb device if it is missing. Packets redirected to it pass through its qdisc, and then leave
# through their original interface.
device() {
  ip link show "$1" >/dev/null 2>&1 && return
  modprobe ifb numifbs=0 2>/dev/null # by default the module creates two devices
  ip link add name "$1" type ifb || return
  ip link set "$1" addrgenmode none 2>/dev/null
  ip link set "$1" up
}

# redirect CHAIN ADDRESS DEVICE PRIORITY CONDITION: sends the run's packets for this address through an ifb device.
redirect() {
  [[ $(ip -o route get "$2") =~ \ dev\ ([^ ]+) ]] || return
  nft -f - <<END
add chain netdev schism $1 { type filter hook egress device "${BASH_REMATCH[1]}" priority $4; }
add rule netdev schism $1 ip daddr $2 tcp dport @peers $5 fwd to "$3"
add rule netdev schism $1 ip daddr $2 tcp sport @peers $5 fwd to "$3"
END
}

# end_redirect CHAIN: removes a redirect, if it exists.
end_redirect() {
  ! nft list chain netdev schism "$1" >/dev/null 2>&1 || nft delete chain netdev schism "$1"
}

# Removes everything that a run has changed on this host, starting with the network faults, which are most disruptive.
clean_up() {
  local name
  nft delete table inet schism 2>/dev/null
  nft delete table netdev schism 2>/dev/null
  for name in $(ip -o link show type ifb 2>/dev/null | grep -oE ' schism[0-9]+:'); do
    ip link delete "${name%:}"
  done
  erase "$run.over"
  # After the rename, a node that is still starting cannot write its pidfile, and exits.
  [ ! -f "$run/name" ] || mv -T "$run" "$run.over" 2>/dev/null
  erase "$run.over"
}

# erase DIR: kills the node of the run in DIR, and removes its cgroup and the directory.
erase() {
  local i run=$1 group
  group=$(cat "$run/group" 2>/dev/null)
  for ((i = 0; i < 500; i++)); do
    signal_node KILL
    ! alive "$run/node" && { [ ! -d "$group" ] || rmdir "$group" 2>/dev/null; } && break
    sleep 0.01
  done
  rm -rf --one-file-system "$run"
}

# ports PEER_PORTS CLIENT_PORTS: refreshes the port sets that all rules match on. Entries expire after ten seconds.
ports() {
  # Ignore errors: only packet faults need this table, and not every kernel supports the netdev family.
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

# reaper RUN PEER_PORTS CLIENT_PORTS: acquires the host for a run, and then reads "heartbeat" lines from stdin.
# Cleans up on "end", on EOF, or after ten seconds without a heartbeat.
reaper() {
  local message new
  trap '' HUP INT TERM PIPE
  alive "$run/guard" || clean_up
  new=$(mktemp -d "$home/new.XXXXXX") && mkdir "$new/data" && chmod 755 "$new" && chown 65534:65534 "$new/data" && : >"$new/log" || return
  echo "$1" >"$new/name"
  write_pidfile "$new/guard"
  mv -T "$new" "$run" 2>/dev/null || {
    rm -rf "$new"
    echo "another run has just acquired this host"
    return
  }
  nft -f - <<END && ports "$2" "$3" && echo ready
add table inet schism
delete table inet schism
add table inet schism
add set inet schism peers { type inet_service; flags timeout; timeout 10s; }
add set inet schism clients { type inet_service; flags timeout; timeout 10s; }
END
  while read -r -t 10 message && [ "$message" = heartbeat ]; do
    ports "$2" "$3" || ports "$2" "$3" || break
  done
  [ "$message" = end ] || logger -t schism "lost the harness of run $1; removing its node, firewall rules and files"
  clean_up
  echo clean
}
