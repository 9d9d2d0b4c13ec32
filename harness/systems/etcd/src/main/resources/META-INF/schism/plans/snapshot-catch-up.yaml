system: etcd
nodes: 3
plan:
  - {at: 3s, fault: partition@one, hold: 24s}
