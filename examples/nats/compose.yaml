# Three NATS servers with JetStream. By default they sync every two minutes, so a power failure loses acknowledged writes:
#
#   ./schism test --compose examples/nats/compose.yaml --client examples/nats/client.py --workload set --faults power@all
#
# For the control, run the same command with SYNC_INTERVAL=always.
x-schism:
  data: /data

x-server: &server
  image: ${NATS_IMAGE:-nats:2.12.1}
  expose: [4222]
  environment:
    SYNC_INTERVAL: ${SYNC_INTERVAL:-"2m"}

services:
  a:
    <<: *server
    command: --name a --config /etc/nats.conf
    volumes: ["./nats.conf:/etc/nats.conf:ro", "a-data:/data"]
  b:
    <<: *server
    command: --name b --config /etc/nats.conf
    volumes: ["./nats.conf:/etc/nats.conf:ro", "b-data:/data"]
  c:
    <<: *server
    command: --name c --config /etc/nats.conf
    volumes: ["./nats.conf:/etc/nats.conf:ro", "c-data:/data"]

volumes: {a-data: {}, b-data: {}, c-data: {}}
