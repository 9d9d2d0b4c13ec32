system: etcd
nodes: 3
plan:
  - {at: 3s, fault: disk:slow-fsync, hold: 5s, parameters: {target: leader, delay: 4s}}
  - {at: 11s, fault: disk:slow-fsync, hold: 5s, parameters: {target: leader, delay: 4s}}
  - {at: 19s, fault: disk:slow-fsync, hold: 5s, parameters: {target: leader, delay: 4s}}
