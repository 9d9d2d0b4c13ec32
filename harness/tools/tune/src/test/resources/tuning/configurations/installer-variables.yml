---
etcd_data_dir: /var/lib/etcd
etcd_deployment_type: host
