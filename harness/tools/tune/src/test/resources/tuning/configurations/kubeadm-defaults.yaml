apiVersion: kubeadm.k8s.io/v1beta3
kind: InitConfiguration
---
apiVersion: kubeadm.k8s.io/v1beta3
kind: ClusterConfiguration
controllerManager:
  extraArgs: {leader-elect-lease-duration: 30s}
etcd:
  local:
    dataDir: /var/lib/etcd
