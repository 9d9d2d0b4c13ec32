targets:
  - {system: etcd, binary: "3.7", set: {read: serializable}, time-limit: 12s, rate: 60}
nodes: 3
workloads: [register]
faults: ["partition@leader"]
explore: true
