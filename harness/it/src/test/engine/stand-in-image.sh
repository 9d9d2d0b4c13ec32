#!/usr/bin/env bash
# Builds a stand-in for the published image of etcd, Java, Kafka, kine, NATS, postgres or Redis from a local program,
# so that examples can be tested without a registry. Prints the image's name. The etcd, kine and NATS images have no
# shell.
#
#   stand-in-image.sh PROGRAM
#   stand-in-image.sh java DIRECTORY    for Kafka, whose jars are in that directory
set -euo pipefail
program=$(readlink -f "$(command -v "$1")")
name=$(basename "$program")
kafka=${2-}
image=schism/stand-in/$name${kafka:+-kafka}:$(cat "$0" "$program" ${kafka:+"$kafka"/kafka_*.jar} | cksum | cut -d' ' -f1)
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
# Libraries keep their paths, and the loader finds those outside its default directories only through this cache.
[ ! -f /etc/ld.so.cache ] || cp /etc/ld.so.cache "$root/etc"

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
if [ -n "$kafka" ]; then # with the layout, user and volumes of apache/kafka, and its way to read KAFKA_* variables
  add /bin/sh
  mkdir -p "$root"/{opt/kafka/{libs,config},etc/kafka/{docker,secrets},mnt/shared/config,var/lib/kafka/data}
  chmod 777 "$root"/{opt/kafka/config,var/lib/kafka/data}
  cp "$kafka"/*.jar "$root/opt/kafka/libs"
  echo 'appuser:x:1000:1000::/tmp:' >>"$root/etc/passwd"
  touch "$root"/etc/kafka/docker/{server,log4j,tools-log4j}.properties
  echo 'Configuration: {Loggers: {Root: {level: INFO}}}' | tee "$root"/etc/kafka/docker/{,tools-}log4j2.yaml >/dev/null
  cat >"$root/etc/kafka/docker/run" <<'END'
#!/bin/sh
set -f
java="java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp /opt/kafka/libs/*"
export CLUSTER_ID="${CLUSTER_ID:-c3RhbmQtaW4tY2x1c3Rlcg}"
# This fails if the storage is formatted already, but writes the configuration first.
$java kafka.docker.KafkaDockerWrapper setup --default-configs-dir /etc/kafka/docker \
  --mounted-configs-dir /mnt/shared/config --final-configs-dir /opt/kafka/config
exec $java kafka.Kafka /opt/kafka/config/server.properties
END
  chmod 755 "$root/etc/kafka/docker/run"
  changes=(--change 'ENV PATH=/jre/bin:/bin' --change 'USER appuser' --change 'CMD ["/etc/kafka/docker/run"]'
    --change 'EXPOSE 9092' --change 'VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]')
fi
tar -C "$root" -c . | gzip -1 | docker import "${changes[@]}" - "$image" >/dev/null
echo "$image"
