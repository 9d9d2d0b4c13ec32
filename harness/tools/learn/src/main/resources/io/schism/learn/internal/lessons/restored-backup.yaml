system: ratis
nodes: 3
workload: set
time-limit: 7s
plan: builtin:restored-backup
