kind: Pod
spec:
  containers:
    - name: etcd
      image: registry.k8s.io/etcd:3.6.4-0
      args: [--config-file=/etc/etcd/member.yaml, --election-timeout=9000]
      volumeMounts: [{name: settings, mountPath: /etc/etcd}]
  volumes: [{name: settings, configMap: {name: etcd}}]
---
kind: ConfigMap
metadata: {name: etcd}
data:
  member.yaml: |
    heartbeat-interval: 150
    election-timeout: 1500
