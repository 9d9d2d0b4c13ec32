system: ratis
nodes: 3
workload: register
rate: 50
concurrency: 2n
plan: builtin:pause-leader-briefly
time-limit: 5s
set: {read: logged, heartbeat: 50ms, election-timeout: 500ms}
