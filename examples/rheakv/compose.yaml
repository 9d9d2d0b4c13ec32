# Three RheaKV stores. Port 8181 serves both clients and peers.
x-store: &store
  build:
    context: .
    args: [JAVA_IMAGE]
  expose: [8181]
  environment:
    PEERS: a:8181,b:8181,c:8181
    ELECTION_TIMEOUT_MS: ${SCHISM_ELECTION_MS:-1000}
    STORAGE: ${SCHISM_STORAGE:-RocksDB}

services:
  a: {<<: *store, command: [a:8181, /data], volumes: ["a-data:/data"]}
  b: {<<: *store, command: [b:8181, /data], volumes: ["b-data:/data"]}
  c: {<<: *store, command: [c:8181, /data], volumes: ["c-data:/data"]}

volumes: {a-data: {}, b-data: {}, c-data: {}}
