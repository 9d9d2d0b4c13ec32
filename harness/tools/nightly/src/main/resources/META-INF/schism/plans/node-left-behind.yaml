# Isolates a node for ever longer, so that even a slow cluster compacts the entries that it has missed.
plan:
  - {at: 2s, fault: partition@one, hold: 4s, seed: 1}
  - {at: 9s, fault: partition@one, hold: 8s, seed: 2}
  - {at: 20s, fault: partition@one, hold: 16s, seed: 3}
