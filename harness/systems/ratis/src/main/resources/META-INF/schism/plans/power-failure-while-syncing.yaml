system: ratis
nodes: 3
plan:
  - {at: 1500ms, fault: disk:slow-fsync, hold: 2500ms, parameters: {target: all, delay: 3s}}
  - {at: 3500ms, fault: power@all, hold: 300ms, seed: 1}
