plan:
  - {at: 3s, fault: restore:snapshot, hold: 0s, parameters: {age: 500ms}}
