plan:
  - {at: 1500ms, fault: partition@one, hold: 6s}
