system: etcd
workload: register
nodes: 3
set: {read: serializable}
faults: partition,pause
targets: [follower, leader]
fault-interval: 1s
time-limit: 9s
rate: 150
concurrency: 4n
seed: 1
