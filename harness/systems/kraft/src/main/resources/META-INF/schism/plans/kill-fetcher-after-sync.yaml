system: kraft
nodes: 3
plan:
  - {at: 1s, fault: kill@one, hold: 200ms, parameters: {nodes: event},
     on: {event: file, operation: sync, phase: after, path: "*.log", node: follower}}
