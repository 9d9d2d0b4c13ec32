system: etcd
nodes: 3
plan:
  - {at: 12s, fault: power@all, hold: 500ms}
