apiVersion: v1
kind: Pod
metadata:
  name: etcd
spec:
  containers:
    - name: etcd
      image: registry.k8s.io/etcd:3.6.4-0
      command:
        - etcd
        - --cert-file=/etc/kubernetes/pki/etcd/server.crt
        - --initial-cluster=cp1=https://10.0.0.1:2380
        - --election-timeout
        - "2000"
      livenessProbe:
        exec: {command: [etcdctl, endpoint, health]}
