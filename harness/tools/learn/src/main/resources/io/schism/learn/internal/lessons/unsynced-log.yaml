system: ratis
nodes: 3
workload: set
concurrency: 1
plan: builtin:power-failure-while-syncing
time-limit: 6s
set: {flush: unsafe}
