- id: toy-unsynced-log
  reason: A power failure loses acknowledged writes
  match:
    - anomaly: G-single-item-realtime
      after: {fault: power, within: 10s, node: any, measured: {lostFiles: "*log"}}

- id: toy-amnesia
  reason: A restart loses all writes
  match:
    - anomaly: [G-single-item-realtime, internal-error*]
  reproducer: toy-amnesia.schedule

- id: toy-unreadable-log
  reason: A node cannot read the header of its log
  match:
    - anomaly: failed-restart (*unreadable_header*)
