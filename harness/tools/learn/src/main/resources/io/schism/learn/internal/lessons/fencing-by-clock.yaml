system: ratis
nodes: 3
faults: none
concurrency: 1n
time-limit: 10s
workload: lock-fenced-by-clock
