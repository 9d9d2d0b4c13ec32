system: etcd
nodes: 3
plan:
  - {at: 3s, fault: disk:slow-db-fsync, hold: 8s, parameters: {target: leader, delay: 100ms}}
  - {at: 13s, fault: disk:slow-db-fsync, hold: 8s, parameters: {target: leader, delay: 100ms}}
  - {at: 23s, fault: disk:slow-db-fsync, hold: 8s, parameters: {target: leader, delay: 100ms}}
