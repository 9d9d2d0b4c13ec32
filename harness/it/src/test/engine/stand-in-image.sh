#!/usr/bin/env bash
# Builds a stand-in for the published image of etcd, Java, kine, NATS, postgres or Redis from a local program, so that examples can be
# tested without a registry. Prints the image's name. The etcd, kine and NATS images have no shell.
#
#   stand-in-image.sh PROGRAM
set -euo pipefail
program=$(readlink -f "$(command -v "$1")")
name=$(basename "$program")
image=schism/stand-in/$name:$(cat "$0" "$program" | cksum | cut -d' ' -f1)
if docker image inspect "$image" >/dev/null 2>&1; then
  echo "$image"
  exit
fi
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"
mkdir -m 1777 "$root/tmp"
mkdir "$root/etc" "$root/bin"
printf 'root:x:0:0::/:\npostgres:x:999:999::/tmp:\n' >"$root/etc/passwd"

add() { # programs with their libraries
  local file
  for file in "$@" $(ldd "$@" 2>/dev/null | grep -o '/[^ ]* (' | cut -d' ' -f1 | sort -u); do
    install -D "$file" "$root$file"
  done
}

add "$program"
changes=(--change "ENV PATH=$(dirname "$program"):/bin")
case $name in
  java)
    home=${program%/bin/java}
    add "$home/lib/server/libjvm.so"
    # Native libraries in jars, such as RocksDB's and Netty's, expect these of the operating system.
    for library in libstdc++.so.6 libdl.so.2 libpthread.so.0 librt.so.1; do
      add "$(PATH=$PATH:/sbin ldconfig -p | awk -v name="$library" '$1 == name && !found++ { print $NF }')"
    done
    "$home/bin/jlink" --add-modules java.se,jdk.management,jdk.unsupported --output "$root/jre"
    changes=(--change 'ENV PATH=/jre/bin')
    ;;
  etcdctl) # an image for a whole stack, in which "start" hides that it starts etcd
    add "$(command -v etcd)" /bin/{sh,sleep}
    ln -s "$(command -v etcd)" "$root/bin/start"
    mkdir -p "$root/opt/store/data"
    ;;
  kine) changes+=(--change 'ENTRYPOINT ["kine"]' --change 'USER 65534') ;;
  nats-server) changes+=(--change 'ENTRYPOINT ["nats-server"]') ;;
  redis-check-rdb) ln -s "$program" "$root/bin/redis-server" ;; # Debian's redis-server is a link to it
  postgres)
    bin=$(dirname "$program")
    share=$("$bin/pg_config" --sharedir)
    add /bin/{sh,sleep} "$bin"/{initdb,pg_isready,psql} "$("$bin/pg_config" --pkglibdir)"/{plpgsql,dict_snowball}.so
    mkdir -p "$root$share"
    tar -C "$share" --exclude=terminfo --exclude=man --exclude=doc -c . | tar -C "$root$share" -x
    start='[ -d /tmp/db ] || { initdb --no-sync -A trust && echo host all all all trust >>/tmp/db/pg_hba.conf; }'
    changes+=(--change 'USER postgres' --change 'ENV PGDATA=/tmp/db' --change "CMD $start; exec postgres -h 0.0.0.0 -k /tmp")
    ;;
esac
tar -C "$root" -c . | gzip -1 | docker import "${changes[@]}" - "$image" >/dev/null
echo "$image"
