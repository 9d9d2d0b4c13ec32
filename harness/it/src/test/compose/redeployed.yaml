# Each member prints which of its files have survived. a has hooks and its own stop signal, b has a static address on one
# of its two networks, and c has only a static address, and an inline config.
x-member: &member
  image: ${IMAGE}
  restart: always
  entrypoint:
    - sh
    - -c
    - >-
      echo kept: $$(for file in /tmp/layer /anonymous/file /inline /declared/*; do [ ! -e $$file ] || echo $$file; done) .;
      : >/tmp/layer; : >/anonymous/file; : >/declared/file;
      exec start --name $$0 --advertise-client-urls http://$$0:2379 --initial-advertise-peer-urls http://$$0:2380
  environment:
    ETCD_DATA_DIR: /data
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: a=http://a:2380,b=http://b:2380,c=http://c:2380

services:
  a:
    <<: *member
    command: a
    networks: [peers]
    volumes: ["a-data:/data", "a-files:/declared", /anonymous]
    stop_signal: SIGINT
    pre_stop: [{command: [sh, -c, ": >/declared/pre-stop"]}]
    post_start: [{command: [sh, -c, "echo post-start hook >/proc/1/fd/1"]}]
  b:
    <<: *member
    command: b
    networks: {peers: {}, admin: {ipv4_address: 10.231.78.11}}
    volumes: ["b-data:/data", "b-files:/declared", /anonymous]
  c:
    <<: *member
    command: c
    networks: {peers: {ipv4_address: 10.231.77.12}}
    volumes: ["c-data:/data", "c-files:/declared", /anonymous]
    configs: [{source: inline, target: /inline}]

configs: {inline: {content: text}}
networks: {peers: {external: true}, admin: {external: true}}
volumes: {a-data: {}, b-data: {}, c-data: {}, a-files: {}, b-files: {}, c-files: {}}
