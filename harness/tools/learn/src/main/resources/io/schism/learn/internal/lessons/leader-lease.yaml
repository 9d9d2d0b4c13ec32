system: ratis
nodes: 3
workload: versioned-register
rate: 300
concurrency: 4n
plan: builtin:pause-leader-briefly
time-limit: 5s
set: {election-timeout: 500ms, read: lease}
