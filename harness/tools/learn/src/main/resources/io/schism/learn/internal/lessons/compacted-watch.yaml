system: ratis
nodes: 3
plan: builtin:long-partition
time-limit: 10s
set: {read: logged, snapshot-threshold: 20}
workload: cache-naive
