system: ratis
nodes: 3
plan:
  - {at: 7s, fault: packet:delay, hold: 800ms, parameters: {target: leader, delay: 150ms, jitter: 0ms, links: clients}}
  - {at: 7500ms, fault: partition:leader-clients, hold: 4s, seed: 1}
  - {at: 7900ms, fault: kill@leader, hold: 3s, seed: 1}
  - {at: 8200ms, fault: maintenance:snapshot, hold: 0s, seed: 1, parameters: {target: all}}
  - {at: 9200ms, fault: kill@all, hold: 100ms, seed: 1}
