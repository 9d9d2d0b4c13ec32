# Every service has the same image, but only the members run etcd. Most of the others cannot run.
include: [members.yaml]
x-other: &other
  image: ${IMAGE}
  command: sleep 600

services:
  frontend:
    <<: *other
    ports: ["8000:8000", "8001:8001"]
    healthcheck: {test: [CMD, sh, -c, exit 1], interval: 1s, retries: 1}
  crawler:
    <<: *other
    depends_on: {frontend: {condition: service_healthy}}
  monitor:
    <<: *other
    privileged: true
  misspelled:
    <<: *other
    command: slep 600
  unpublished:
    image: 127.0.0.1:1/absent:1
  writer:
    <<: *other
    expose: [8000]
    command: sh -c 'while :; do etcdctl --endpoints a:2379 put foreign 1; done'
