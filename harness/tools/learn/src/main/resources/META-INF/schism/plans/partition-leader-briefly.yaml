plan:
  - {at: 2s, fault: partition@leader, hold: 1500ms}
