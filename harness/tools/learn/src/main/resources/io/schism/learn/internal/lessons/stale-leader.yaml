system: ratis
nodes: 3
workload: versioned-register
rate: 100
concurrency: 4n
plan: builtin:partition-leader
time-limit: 11s
set: {election-timeout: 2s, read: default}
