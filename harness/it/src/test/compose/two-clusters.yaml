# A separate server and a proxy respond on the members' port, and have their image.
include: [members.yaml]
services:
  alone:
    image: ${IMAGE}
    command: etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://alone:2379
  balancer:
    image: ${IMAGE}
    command: etcd grpc-proxy start --endpoints a:2379 --listen-addr 0.0.0.0:2379
