services:
  m1:
    image: quay.io/coreos/etcd:v3.6.5
    command: etcd --name m1 --heartbeat-interval 100 --election-timeout 1000
  m2:
    image: quay.io/coreos/etcd:v3.6.5
  m3:
    image: quay.io/coreos/etcd:v3.6.5
    command: etcd --name m3 --heartbeat-interval 500 --election-timeout 5000
