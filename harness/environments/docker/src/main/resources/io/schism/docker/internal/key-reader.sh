# shellcheck shell=bash disable=SC2154
# Functions that read the configuration of a node's processes. They need those of tracer.sh.

print_tree() {
  local child
  echo "${rss[$1]} $1"
  for child in ${children[$1]}; do print_tree "$child"; done
}

# Prints the size and the PID of PID 1 and of each descendant.
list_processes() {
  read_processes
  print_tree 1
}

# Prints a file in Base64, on one line, as a process sees it. The kernel would resolve absolute links in this container.
print_file() {
  local root=/proc/$1/root rest=$2 resolved='' part target hops=0
  [[ $rest == /* ]] || rest=$(readlink "/proc/$1/cwd")/$rest
  rest+=/
  while [ -n "$rest" ]; do
    part=${rest%%/*} rest=${rest#*/}
    if [ "$part" = .. ]; then
      resolved=${resolved%/*}
    elif [ -L "$root$resolved/$part" ] && [ -n "$part" ] && ((hops++ < 40)); then
      target=$(readlink "$root$resolved/$part")
      [[ $target != /* ]] || resolved=
      rest=$target/$rest
    elif [ -n "$part" ] && [ "$part" != . ]; then
      resolved+=/$part
    fi
  done
  if [ ! -f "$root$resolved" ]; then
    echo "$2 is not a file" >&2
    return 1
  fi
  timeout 10 base64 -w0 "$root$resolved" && echo
}

# Takes a port of the agent, a PID and paths. Sends the agent one line for each path.
send_files() {
  local port=$1 pid=$2 path
  shift 2
  for path; do
    if [ -z "$path" ]; then echo; else print_file "$pid" "$path" || return; fi
  done >"/dev/tcp/127.0.0.1/$port"
}
