# Three members of one cluster, which the other files include.
x-member: &member
  image: ${IMAGE}
  environment:
    ETCD_DATA_DIR: /data
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: a=http://a:2380,b=http://b:2380,c=http://c:2380

services:
  a:
    <<: *member
    command: etcd --name a --advertise-client-urls http://a:2379 --initial-advertise-peer-urls http://a:2380
  b:
    <<: *member
    command: etcd --name b --advertise-client-urls http://b:2379 --initial-advertise-peer-urls http://b:2380
  c:
    <<: *member
    command: etcd --name c --advertise-client-urls http://c:2379 --initial-advertise-peer-urls http://c:2380
