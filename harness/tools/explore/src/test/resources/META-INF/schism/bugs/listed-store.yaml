- id: toy-amnesia
  reason: A restart loses all writes
  match:
    - anomaly: [G-single-item-realtime, internal-error*]
  reproducer: toy-amnesia.schedule
