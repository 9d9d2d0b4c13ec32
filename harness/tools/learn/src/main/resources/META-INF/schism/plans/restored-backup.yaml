plan:
  - {at: 1s, fault: restore:snapshot, hold: 0s, parameters: {age: 3s}}
