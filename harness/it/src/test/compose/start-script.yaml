# A script chooses the data directory, which already exists in the image. No member syncs.
x-member: &member
  image: ${IMAGE}
  entrypoint:
    - sh
    - -c
    - >-
      cd /opt/store; export ETCD_NAME=$$0 ETCD_DATA_DIR=$$PWD/data;
      exec start --advertise-client-urls http://$$0:2379 --initial-advertise-peer-urls http://$$0:2380
  environment:
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: a=http://a:2380,b=http://b:2380,c=http://c:2380
    ETCD_UNSAFE_NO_FSYNC: "true"

services:
  a: {<<: *member, command: a}
  b: {<<: *member, command: b}
  c: {<<: *member, command: c}
