# The scenarios of --faults targeted for the pipeline workload. Each makes clients retry writes that are committed.
# docs/how-to/write-a-scenario.md describes the format; T is the election timeout.

# The delay keeps many writes in flight. The next leader has the first of a client's pending writes, but not the last.
# Slow links make the retries trickle in while that leader commits its first entry.
- scenario: failover-before-retry
  coverage: leader-change
  repeat-for: 10s
  plan:
    - {fault: packet:delay, hold: 400ms, parameters: {target: leader, delay: 150ms, jitter: 0ms, links: clients}}
    - {at: 300ms, fault: kill@leader, hold: 2T+500ms, until: {event: role, role: leader}}
    - {at: 400ms, fault: packet:rate, hold: 2T+500ms, parameters: {target: all, bytesPerSecond: 40000, links: clients},
       optional: true}
    - {at: 400ms, fault: packet:delay, hold: 2T+500ms, parameters: {target: all, delay: 60ms, jitter: 0ms},
       optional: true}

# The partition holds back responses until the clients give up on the old leader. Meanwhile the other nodes restart, and
# then know the first attempts only from their snapshots.
- scenario: restart-before-retry
  coverage: full-cluster-stop
  plan:
    - {fault: packet:delay, hold: 400ms, parameters: {target: leader, delay: 150ms, jitter: 0ms, links: clients}}
    - {at: 300ms, fault: partition:leader-clients, hold: 4s}
    - {at: 500ms, fault: kill@leader, hold: 2s}
    - {at: 600ms, fault: maintenance:snapshot, parameters: {target: all}, optional: true}
    - {at: 700ms, fault: kill@all, hold: 0.1T}
