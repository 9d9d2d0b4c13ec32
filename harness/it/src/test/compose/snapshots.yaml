# Three instances of SnapshotNode, whose image decides which snapshots they can read.
x-schism: {nodes: [a, b, c], port: 7000, data: /data}

x-node: &node
  image: ${JAVA_IMAGE}
  command: >-
    java -Xmx32m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1
    -cp /classes io.schism.cli.SnapshotNode always a b c

services:
  a: {<<: *node, volumes: ["../../../target/test-classes:/classes:ro", "a-data:/data"]}
  b: {<<: *node, volumes: ["../../../target/test-classes:/classes:ro", "b-data:/data"]}
  c: {<<: *node, volumes: ["../../../target/test-classes:/classes:ro", "c-data:/data"]}

volumes: {a-data: {}, b-data: {}, c-data: {}}
