system: ratis
nodes: 3
plan:
  - {at: 4s, fault: partition:leader-drop-inbound, hold: 4s}
  - {at: 4400ms, fault: partition@leader, hold: 3600ms, seed: 1}
  - {at: 11s, fault: partition:leader-drop-inbound, hold: 4s, seed: 1}
  - {at: 11400ms, fault: partition@leader, hold: 3600ms, seed: 1}
  - {at: 18s, fault: partition:leader-drop-inbound, hold: 4s, seed: 1}
  - {at: 18400ms, fault: partition@leader, hold: 3600ms, seed: 1}
