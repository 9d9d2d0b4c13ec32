plan:
  - {at: 1s, fault: leadership:transfer, hold: 0s, parameters: {nodes: n2}, optional: true}
  - {at: 3s, fault: leadership:transfer, hold: 0s, seed: 1, parameters: {nodes: n1}, optional: true}
  - {at: 5s, fault: partition:client-node, hold: 6s, seed: 1, parameters: {nodes: n1}}
  - {at: 5500ms, fault: partition:one-link, hold: 11500ms, seed: 1, parameters: {nodes: "n1,n2"}}
  - {at: 10800ms, fault: partition:one-link, hold: 6200ms, seed: 1, parameters: {nodes: "n1,n3"}}
  - {at: 10900ms, fault: restart@one, hold: 0s, seed: 1, parameters: {nodes: n3}}
