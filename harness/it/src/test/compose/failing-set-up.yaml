include: [members.yaml]
services:
  users:
    image: ${IMAGE}
    depends_on: [a]
    environment: {ETCDCTL_ENDPOINTS: "a:2379"}
    command: sh -c 'until etcdctl endpoint health; do :; done; etcdctl user delete nobody'
