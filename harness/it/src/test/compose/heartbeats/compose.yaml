# Three instances of HeartbeatNode, of which a leads. With RESOLVE=once, it never looks a name up again.
x-schism: {nodes: [a, b, c], port: 7000}

x-node: &node
  image: ${JAVA_IMAGE}
  entrypoint: >-
    java -Xmx32m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1
    -cp /classes io.schism.cli.HeartbeatNode ${RESOLVE}
  volumes: ["../../../../target/test-classes:/classes:ro"]

services:
  a: {<<: *node, command: b c}
  b: *node
  c: *node
