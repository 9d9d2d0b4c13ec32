system: etcd
nodes: 3
set: {snapshot-threshold: 20, catch-up-entries: 20}
time-limit: 15s
plan:
  - {at: 2s, fault: partition@one, hold: 6s, parameters: {nodes: n3}}
  - {at: 7500ms, fault: reset@all, hold: 0s, seed: 1}
  - {at: 7s, fault: kill@one, hold: 200ms, seed: 1, parameters: {nodes: n3},
     on: {event: log, node: n3, pattern: "closed old backend", after: 50ms, within: 8s}}
