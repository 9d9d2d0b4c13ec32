system: ratis
nodes: 3
plan:
  - {at: 1s, fault: partition@one, hold: 28s, parameters: {nodes: n3}}
