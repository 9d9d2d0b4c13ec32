targets:
  - {system: ratis, time-limit: 25s}
nodes: 3
workloads: [register]
faults: ["kill@leader"]
explore: true
