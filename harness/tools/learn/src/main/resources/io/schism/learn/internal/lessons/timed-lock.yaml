system: ratis
nodes: 3
faults: none
concurrency: 1n
time-limit: 8s
workload: lock-timed
