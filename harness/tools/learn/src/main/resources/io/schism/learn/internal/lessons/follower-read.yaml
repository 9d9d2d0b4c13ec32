system: ratis
nodes: 3
workload: versioned-register
rate: 300
concurrency: 4n
faults: none
time-limit: 6s
set: {read: stale}
