# Scenarios of --faults targeted in which the clients pause. docs/how-to/write-a-scenario.md describes the format.
# They take the load off the cluster, so short runs leave them out.

# A member has just joined and been promoted, so every restart must also recover a changed configuration. It joins
# much sooner without load.
- scenario: restart-after-each-entry
  coverage: [response-after-restart, full-cluster-stop, membership-change, leader-change]
  not-before: 40s
  optional: true
  plan:
    - {fault: idle:catch-up, hold: 15s}
    - {fault: membership:learner, hold: 18s, optional: true}
    - {fault: idle:restart, hold: 16s}

# The reset discards the queued messages, so the leader must send the entries or a snapshot again.
- scenario: idle-after-partition
  coverage: snapshot-installed
  not-before: 40s
  optional: true
  plan:
    - {fault: partition@one, hold: 2T+2s}
    - {at: 2T+1s, fault: idle:catch-up, hold: 1s, background: true}
    - {at: 2T+1700ms, fault: reset@all, optional: true}

- scenario: idle-after-crash
  coverage: response-after-restart
  not-before: 40s
  optional: true
  plan:
    - {fault: kill@one, hold: 2T+1500ms}
    - {at: 0s..1s, fault: idle:catch-up, hold: 2T+1s}
