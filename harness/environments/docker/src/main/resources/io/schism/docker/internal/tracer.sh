# shellcheck shell=bash
# Functions for a shell in the PID namespace of a node's container.

# Fills name, rss and children, by PID. Health checks and this shell do not descend from PID 1.
read_processes() {
  name=() rss=() children=()
  local file line pid
  for file in /proc/[0-9]*/stat; do
    read -r line 2>/dev/null <"$file" || continue
    pid=${line%% *} line=${line#*(}
    set -- ${line##*) }
    name[pid]=${line%)*} rss[pid]=${22} children[$2]+=" $pid"
  done
}

signal_tree() {
  local child
  kill "-$1" "$2" 2>/dev/null
  for child in ${children[$2]}; do signal_tree "$1" "$child"; done
}

# Signals PID 1 and its descendants. PID 1 ignores STOP from inside its namespace.
signal_all() {
  read_processes
  signal_tree "$1" 1
  true
}

find_server() {
  local child
  case ${name[$1]} in
    sh | bash | dash | ash | *.sh | *entrypo* | docker-init | tini* | dumb-init | catatonit | s6-* | runsv* | supervisord | \
      su | sudo | runuser | gosu | su-exec | env | sleep | runc:*)
      for child in ${children[$1]}; do find_server "$child"; done ;;
    *) if [ -z "$server" ] || ((rss[$1] > rss[server])); then server=$1; fi ;;
  esac
}

# Prints the PID of the largest process below the init programs and scripts, once it is the same twice in a row.
server_pid() {
  local previous='' deadline=$((SECONDS + 10))
  while ((SECONDS < deadline)); do
    server=
    read_processes
    find_server 1
    if [ -n "$server" ] && [ "$server" = "$previous" ]; then
      echo "$server"
      return
    fi
    previous=$server
    sleep 0.1
  done
  echo "the container runs only scripts and init programs"
  false
}

find_jvm() {
  local child
  if [[ ${name[$1]} == java || $(cat "/proc/$1/maps" 2>/dev/null) == */libjvm.so* ]]; then
    if [ -z "$jvm" ] || ((rss[$1] > rss[jvm])); then jvm=$1; fi
  fi
  for child in ${children[$1]}; do find_jvm "$child"; done
}

# Prints the PID of the largest JVM, if there is one.
jvm_pid() {
  jvm=
  read_processes
  find_jvm 1
  echo "$jvm"
}

# Prints a file of a process in Base64, or nothing. The kernel would follow an absolute link in this container.
read_file() {
  local file=$2 target links=0
  [[ $file == /* ]] || file=$(readlink "/proc/$1/cwd")/$file
  while ((links++ < 8)) && target=$(readlink "/proc/$1/root$file"); do
    if [[ $target == /* ]]; then file=$target; else file=${file%/*}/$target; fi
  done
  timeout 2 base64 -w0 "/proc/$1/root$file" 2>/dev/null || true
}
