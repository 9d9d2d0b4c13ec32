# A Redis primary with two replicas. See docs/how-to/test-any-store.md.
#
#   ./schism test --compose examples/redis/compose.yaml --client examples/redis/client.py
#
# With APPENDONLY=no, which is Redis' default, a killed primary loses acknowledged writes.
x-redis: &redis
  image: ${REDIS_IMAGE:-redis:8}
  expose: [6379]

services:
  primary:
    <<: *redis
    command: redis-server --protected-mode no --dir /data --appendonly ${APPENDONLY:-yes} --appendfsync always --repl-diskless-sync-delay 0
    volumes: ["data:/data"]
  replica:
    <<: *redis
    command: redis-server --protected-mode no --replicaof primary 6379
    scale: 2

volumes: {data: {}}
