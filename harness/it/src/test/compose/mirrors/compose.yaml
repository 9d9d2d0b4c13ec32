# Three instances of MirrorNode. With RESOLVE=once, a node never looks a name up again.
x-schism: {nodes: [a, b, c], port: 7000, data: /data}

x-node: &node
  image: ${JAVA_IMAGE}
  restart: ${RESTART:-no}
  command: >-
    java -Xmx32m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1
    -cp /classes io.schism.cli.MirrorNode ${RESOLVE} a b c

services:
  a: {<<: *node, volumes: ["../../../../target/test-classes:/classes:ro", "a-data:/data"]}
  b: {<<: *node, volumes: ["../../../../target/test-classes:/classes:ro", "b-data:/data"]}
  c: {<<: *node, volumes: ["../../../../target/test-classes:/classes:ro", "c-data:/data"]}

volumes: {a-data: {}, b-data: {}, c-data: {}}
