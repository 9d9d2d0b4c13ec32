plan:
  - {at: 2s, fault: pause@leader, hold: 1500ms}
