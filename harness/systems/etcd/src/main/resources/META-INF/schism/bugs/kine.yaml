# The known bugs of kine on SQLite. See docs/reference/baseline.md for the format.
# A bug that crashes or hangs the server has no reproducer. EtcdMatchers has the matchers.

- id: kine-lost-put
  reason: A put that races with another write reports success and leaves no trace
  needs: []
  workaround-by: client
  versions: [0.17.8]
  match:
    - anomaly: [lost-write, wrong-response, write-out-of-order, revision-used-twice]
      matcher: racing-put
  workaround: write only with the transactions that Kubernetes sends
  standalone: findings/kine-breaks-etcd-guarantees.sh
  reproducer: {workload: store, time-limit: 60s}
  control: {system: etcd, binary: 3.7, nodes: 1, faults: none, time-limit: 30s}
  reproduced: 4 of 5

- id: kine-unguarded-delete
  reason: A transaction that reads and deletes a key returns one response for its two steps
  needs: []
  workaround-by: client
  description: See [the report](../found/kine-transactions.md).
  versions: [0.17.8]
  match:
    - anomaly: wrong-response
      request: {f: txn, if: absent, then: delete}
  workaround: write only with the transactions that Kubernetes sends
  standalone: findings/kine-breaks-etcd-guarantees.sh
  reproducer: {workload: store, time-limit: 60s}
  control: {system: etcd, binary: 3.7, nodes: 1, faults: none, time-limit: 30s}
  reproduced: 2 of 5

- id: kine-txn-wrong-key
  reason: A transaction that names different keys is executed on one of them
  needs: []
  workaround-by: client
  description: See [the report](../found/kine-transactions.md).
  versions: [0.17.8]
  match:
    - anomaly: [lost-write, wrong-response, torn-write, unexpected-write, write-out-of-order, revision-used-twice]
      matcher: txn-on-several-keys
  workaround: write only with the transactions that Kubernetes sends
  standalone: findings/kine-breaks-etcd-guarantees.sh
  reproducer: {workload: store, time-limit: 60s}
  control: {system: etcd, binary: 3.7, nodes: 1, faults: none, time-limit: 30s}
  reproduced: 3 of 5

- id: kine-stale-revision
  reason: Some responses report an old revision
  workaround-by: client
  versions: [0.17.8]
  match:
    - anomaly: stale-read
      request: {f: compact}
    - anomaly: [stale-read, wrong-response]
      request: {f: txn, if: 0, then: put}
      response: {succeeded: [false, absent]}
  workaround: take the current revision from a read

- id: kine-txn-prev-kv
  reason: A guarded write that asks for prev_kv returns none, or the wrong revision
  needs: []
  workaround-by: client
  description: See [the report](../found/kine-transactions.md).
  versions: [0.17.8]
  match:
    - anomaly: [wrong-response, lost-write, revision-used-twice]
      request: {f: txn, then: {previous: true}}
      response: {succeeded: true}
  workaround: write only with the transactions that Kubernetes sends
  standalone: findings/kine-breaks-etcd-guarantees.sh
  reproducer: {workload: store, time-limit: 60s}
  control: {system: etcd, binary: 3.7, nodes: 1, faults: none, time-limit: 30s}
  reproduced: 3 of 10

- id: kine-delete-missing-key
  reason: A guarded delete has the wrong outcome if its key is missing
  needs: []
  workaround-by: client
  description: See [the report](../found/kine-transactions.md).
  versions: [0.17.8]
  match:
    - anomaly: [wrong-response, lost-write, write-out-of-order, revision-used-twice]
      request: {f: txn, if: 0, then: delete}
    - anomaly: [wrong-response, lost-write, write-out-of-order, revision-used-twice]
      request: {f: txn, then: delete}
      response: {succeeded: true}
  max-violations: 20
  workaround: write only with the transactions that Kubernetes sends
  standalone: findings/kine-breaks-etcd-guarantees.sh
  reproducer: {workload: store, time-limit: 60s}
  control: {system: etcd, binary: 3.7, nodes: 1, faults: none, time-limit: 30s}
  reproduced: 1 of 5

- id: kine-stuck-progress
  reason: Progress notifications keep reporting an old revision
  needs: []
  workaround-by: client
  versions: [0.17.8]
  match:
    - anomaly: progress-stuck
  workaround: give every wait for progress a timeout

- id: kine-watch-filters-ignored
  reason: A watch with the NOPUT or NODELETE filter delivers both types of events
  needs: []
  workaround-by: client
  versions: [0.17.8]
  match:
    - anomaly: wrong-event
      evidence: {defect: filter-ignored}
  workaround: filter events in the client
  standalone: findings/kine-breaks-etcd-guarantees.sh
  reproducer: {workload: store, time-limit: 60s}
  control: {system: etcd, binary: 3.7, nodes: 1, faults: none, time-limit: 30s}
  reproduced: 5 of 5

- id: kine-panic
  reason: The server exits with a nil pointer dereference
  versions: [0.17.8]
  match:
    - anomaly: crash*
      matcher: withheld-crash
  workaround: keep kine under a supervisor that restarts it

- id: kine-revision-reused
  reason: A power failure loses acknowledged writes, and other changes get their revisions
  versions: [0.17.8]
  settings: {synchronous: normal}
  corrupts: true
  match:
    - anomaly: revision-reused
  workaround: run with --set synchronous=full
  reproducer: {workload: kubernetes, faults: power, fault-interval: 4s, time-limit: 14s}
  control: {set: {synchronous: full}}
  reproduced: 1 of 1
