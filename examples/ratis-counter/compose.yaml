# The counter of Apache Ratis' examples. See docs/how-to/test-a-product.md.
x-server: &server
  build: {context: ., args: [JAVA_IMAGE]}
  expose: [10024] # serves both clients and peers
  stdin_open: true # the server exits when its input ends
  volumes: [/data]

services:
  a: {<<: *server, command: ["0"]}
  b: {<<: *server, command: ["1"]}
  c: {<<: *server, command: ["2"]}
