plan:
  - {at: 2s, fault: wipe@one, hold: 0s}
