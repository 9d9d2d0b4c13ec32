# shellcheck shell=bash
# For a shell in the PID namespace of a node's container.

# Prints the program of each process that listens on a TCP port, or "?" for one that is not a file of the container's
# own file system. A script that starts the server has no such socket.
server_programs() {
  local process listening state inode link program mount
  for process in /proc/[0-9]*; do
    [[ $process/root -ef / ]] && continue
    listening=' '
    while read -r _ _ _ state _ _ _ _ _ inode _; do
      [[ $state == 0A ]] && listening+="socket:[$inode] "
    done < <(cat "$process"/net/tcp{,6} 2>/dev/null)
    while read -r link; do
      [[ $link == socket:* && $listening == *" $link "* ]] || continue
      program=$(readlink "$process/exe")
      [[ $process/exe -ef $process/root$program ]] || program='?'
      while read -r _ _ _ _ mount _; do
        printf -v mount %b "${mount//\\/\\0}"
        [[ $program/ == "$mount"/* ]] && program='?'
      done <"$process/mountinfo"
      echo "${program:-?}"
      break
    done < <(readlink "$process"/fd/* 2>/dev/null)
  done
  true
}
