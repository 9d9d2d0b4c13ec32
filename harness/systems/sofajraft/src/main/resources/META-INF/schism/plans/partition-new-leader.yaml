plan:
  - {at: 1s, fault: leadership:transfer, hold: 0s, parameters: {nodes: n2}, optional: true}
  - {at: 3s, fault: leadership:transfer, hold: 0s, seed: 1, parameters: {nodes: n1}, optional: true}
  - {at: 3750ms, fault: partition@one, hold: 8500ms, seed: 1, parameters: {nodes: n1}}
