kind: ConfigMap
metadata: {name: tuning}
data:
  ETCD_HEARTBEAT_INTERVAL: "300"
  ETCD_ELECTION_TIMEOUT: "3000"
---
kind: StatefulSet
spec:
  replicas: 5
  template:
    spec:
      initContainers:
        - {name: prepare, image: "quay.io/coreos/etcd:v3.6.5", command: [/prepare.sh]}
      containers:
        - name: store
          image: quay.io/coreos/etcd:v3.6.5
          envFrom:
            - configMapRef: {name: tuning}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          command:
            - /bin/sh
            - -ec
            - |
              # Don't bootstrap twice.
              mkdir -p /var/run/etcd
              if [ -d /var/run/etcd/member ]; then
                exec etcd --name "${POD}"
              fi
              exec etcd --name "${POD}" \
                --initial-cluster "$(peers)"
