# The known bugs of Kafka's controllers. See docs/reference/baseline.md for the format.
# A bug without `fixed` is presumed in every release after its last version. Advance that version once it is seen there.

- id: kraft-unsynced-recovery
  reason: A restarted controller acknowledges records that it has not synced
  versions: [3.9, 4.4.0]
  match:
    - anomaly: ack-synced
      evidence: {recovered: true}
  reproducer: {nodes: 3, protocol: strict, time-limit: 15s, plan: builtin:kill-fetcher-before-sync}
  control: {plan: builtin:kill-fetcher-after-sync}
  reproduced: 1 of 1

- id: kraft-idle-leader
  reason: The active controller stays in office, but acknowledges no change
  leads-to: no-progress
  versions: [3.9.2, 4.4.0] # seen on 4.4.0; 3.9.2 has the same code
  match:
    - anomaly: no-progress (no write was served)
      matcher: idle-leader
