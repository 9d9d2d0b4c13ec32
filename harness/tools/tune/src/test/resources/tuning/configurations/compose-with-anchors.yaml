x-member: &member
  image: bitnami/etcd:3.5
  env_file: [secrets.env]
  environment:
    - ETCD_HEARTBEAT_INTERVAL=200
    - ETCD_ELECTION_TIMEOUT=2000
    - ETCD_ROOT_PASSWORD=${PASSWORD}
  healthcheck:
    test: etcdctl endpoint health
services:
  a: {<<: *member}
  b: {<<: *member}
  c: {<<: *member}
  d: {<<: *member}
  e:
    <<: *member
    command: >
      /usr/local/bin/etcd
      --name e
  proxy:
    image: bitnami/etcd:3.5
    command: etcd grpc-proxy start
  app:
    image: example/app
    env_file: app.env
    environment: {HEARTBEAT_INTERVAL: 5, ETCD_ENDPOINTS: "a:2379"}
