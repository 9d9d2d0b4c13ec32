system: ratis
nodes: 3
plan:
  - {at: 1s, fault: disk:slow-fsync, hold: 21s, parameters: {target: all, delay: 30ms}}
  - {at: 2s, fault: partition@leader, hold: 2s}
  - {at: 7s, fault: partition@leader, hold: 2s}
  - {at: 12s, fault: partition@leader, hold: 2s}
  - {at: 17s, fault: partition@leader, hold: 2s}
