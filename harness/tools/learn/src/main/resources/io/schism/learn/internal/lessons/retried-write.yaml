system: ratis
nodes: 3
workload: append
rate: 200
concurrency: 4n
plan: builtin:partition-leader-briefly
time-limit: 5s
set: {read: logged, heartbeat: 900ms, election-timeout: 2s, client: retrying}
call-timeout: 500ms
