plan:
  - {at: 2s, fault: partition@leader, hold: 7s}
