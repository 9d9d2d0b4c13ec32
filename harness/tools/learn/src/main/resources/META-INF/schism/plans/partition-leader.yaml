plan:
  - {at: 3s, fault: partition@leader, hold: 8s}
