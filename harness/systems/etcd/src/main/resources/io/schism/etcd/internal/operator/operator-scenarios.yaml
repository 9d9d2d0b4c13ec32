# What operators do to etcd, for --faults targeted. docs/how-to/write-a-scenario.md describes the format.
# These scenarios are slow, and most expose a known bug of some release, so they wait for the second minute of a run.

# Some members apply the log with other settings than the rest, also to a change that one of the settings limits. The
# leader is then replaced, perhaps by a member with the other settings.
- scenario: retune
  not-before: 60s
  optional: true
  plan:
    - {fault: retune:revert, hold: 5T+13s, parameters: {target: minority}}
    - {at: 4s, fault: operator:surplus-learners, optional: true}
    - {at: 10s, fault: leadership:transfer, optional: true}

# The members find the rejected requests in their logs after a restart.
- scenario: rejected-requests
  not-before: 60s
  optional: true
  repeat-for: 8s
  plan:
    - {fault: operator:invalid-requests, hold: 1T, parameters: {target: all}}

# One member misses the rejected requests, and gets a snapshot from a member that has just replayed them.
- scenario: rejected-requests-in-snapshot
  not-before: 60s
  optional: true
  plan:
    - {fault: partition:one-link, hold: 2.5T+2s, optional: true}
    - {at: 2T+1s, fault: operator:invalid-requests, hold: 2T+1s, parameters: {target: leader}}

- scenario: unsafe-changes
  not-before: 60s
  optional: true
  plan:
    - {fault: operator:unsafe-changes, hold: 1T}

- scenario: disaster-recovery
  not-before: 60s
  optional: true
  plan:
    - {fault: recover:force-new-cluster, parameters: {target: follower}}
    - {fault: recover:snapshot, optional: true}
