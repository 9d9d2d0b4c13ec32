# shellcheck shell=bash
# Measures and stops a search that runs in the background. The caller stores its process id in pid. Needs Linux.
pid=

# Prints the clock ticks of the search with all its descendants, and those of its children that have exited.
cpu_ticks() {
  { cat /proc/[0-9]*/stat 2>/dev/null || true; } | awk -v root="$pid" '
    { id = $1; sub(/.*\) /, ""); parent[id] = $2; own[id] = $12 + $13; exited[id] = $14 + $15 }
    END {
      for (id in own) {
        ancestor = id
        while (ancestor != root && ancestor in parent) ancestor = parent[ancestor]
        if (ancestor == root) total += own[id] + exited[id]
      }
      print total + 0, exited[root] + 0
    }'
}

# stop_search [SECONDS]: gives the search that long (default: 5) to remove its nodes and their files.
stop_search() {
  [ -n "$pid" ] || return 0
  kill "$pid" 2>/dev/null || true
  timeout "${1:-5}" tail --pid="$pid" --sleep-interval=0.1 -f /dev/null || kill -KILL "$pid" 2>/dev/null || true
  wait "$pid" 2>/dev/null || true
  pid=
}
