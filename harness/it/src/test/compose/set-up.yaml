# Member a runs as a user, at a static address, and starts only if it sees what a job has left in its data volume.
services:
  prepare:
    image: ${IMAGE}
    user: "1000"
    command: sh -c 'echo ready >/data/prepared'
    volumes: ["${MOUNTS}/data:/data"]
  a:
    extends: {file: members.yaml, service: a}
    user: "1000"
    depends_on: {prepare: {condition: service_completed_successfully}}
    entrypoint: [sh, -c, 'read line </data/prepared && exec "$$@"', sh]
    volumes: ["${MOUNTS}/data:/data"]
    networks: {default: {ipv4_address: 198.19.200.11}}
  b:
    extends: {file: members.yaml, service: b}
  c:
    extends: {file: members.yaml, service: c}
  seed:
    image: ${IMAGE}
    depends_on: [a]
    restart: always
    command: etcdctl --endpoints 198.19.200.11:2379 put seeded 1
  stays:
    image: ${IMAGE}
    depends_on: [b]
    command: sh -c 'until etcdctl --endpoints b:2379 put stayed 1; do :; done; sleep infinity'

networks:
  default: {name: absent, external: true}
