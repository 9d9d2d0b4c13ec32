# shellcheck shell=sh
# Kills the node processes of one run when stdin closes, which happens when the harness exits.
# "+ PID" and "- PID" register and unregister a process. Its start time is recorded, because the PID may be reused.
# Then lists the nodes' files in the inventory $1, so that a later cleanup can tell them from the user's.
trap '' INT HUP TERM QUIT TSTP
start_time() {
  if [ -r "/proc/$1/stat" ]; then
    { read -r line < "/proc/$1/stat"; } 2>/dev/null || return
    set -- ${line##*) }
    echo "${20}"
  elif [ ! -d /proc/self ]; then
    ps -o lstart= -p "$1" 2>/dev/null | tr -d ' '
  fi
}
watched=''
while read -r verb what; do
  rest=''
  for entry in $watched; do
    [ "${entry%%/*}" = "$what" ] || rest="$rest $entry"
  done
  watched=$rest
  if [ "$verb" = '+' ]; then
    watched="$watched $what/$(start_time "$what")"
    echo "$what"
  fi
done
for entry in $watched; do
  pid=${entry%%/*}
  if [ "$(start_time "$pid")" = "${entry#*/}" ]; then
    kill -KILL "-$pid" 2>/dev/null
    kill -KILL "$pid" 2>/dev/null
  fi
done
cd "${1%/*}" || exit
# On a full disk, a partial inventory would disown the very data that has to go.
find . -xdev -print0 >"$1" || rm -f "$1"
