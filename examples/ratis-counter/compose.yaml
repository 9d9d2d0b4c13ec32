# The counter of Apache Ratis' examples. See docs/how-to/test-a-product.md.
x-server: &server
  build: {context: ., args: [JAVA_IMAGE]}
  expose: [10024] # serves both clients and peers
  stdin_open: true # the server exits when its input ends

services:
  a: {<<: *server, command: ["0"], volumes: ["a-data:/data"]}
  b: {<<: *server, command: ["1"], volumes: ["b-data:/data"]}
  c: {<<: *server, command: ["2"], volumes: ["c-data:/data"]}

volumes: {a-data: {}, b-data: {}, c-data: {}}
