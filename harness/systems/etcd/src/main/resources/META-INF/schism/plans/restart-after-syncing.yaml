system: etcd
nodes: 3
plan:
  - {at: 1s, fault: kill@one, hold: 6s, parameters: {nodes: n3}}
  - {at: 2s, fault: kill@majority, hold: 200ms, parameters: {nodes: "n1,n2"}}
  - {at: 6s, fault: kill@one, hold: 200ms, parameters: {nodes: n3},
     on: {event: file, operation: sync, phase: after, path: "*.wal", node: n3}}
