# The known bugs of etcd, its gRPC proxy and jetcd. See docs/reference/baseline.md for the format.
# A bug without `fixed` is presumed in every release after its last version. Advance that version once it is seen there.
# A bug that crashes or hangs a server has no reproducer. EtcdMatchers has the matchers.

- id: etcd-renewed-leases
  reason: A leader that is blocked on fsync revokes leases that its successor keeps alive
  issue: https://github.com/etcd-io/etcd/issues/15247
  fixed: [3.4.31, 3.5.13]
  match:
    - anomaly: lease-expired-early
      cause: [leases-after-disk-stall, leases-after-pause]
  workaround: upgrade etcd
  reproducer: {nodes: 3, workload: store, set: {known-bugs: 15247}, time-limit: 25s, plan: builtin:slow-leader}
  control: {binary: 3.5.13+}
  reproduced: 5 of 5

- id: etcd-leases-after-partition
  reason: A former leader revokes live leases after a partition heals
  description: See [the report](../found/etcd-leases-end-after-partition.md).
  versions: [3.5, 3.6, 3.7.5]
  match:
    - anomaly: lease-expired-early
      cause: leases-after-partition
      after: {effect: [cuts-links, impairs-packets, intercepts-messages], within: 1m}
  workaround: use longer TTLs or a shorter election timeout
  standalone: docs/found/etcd/leases.py
  reproducer:
    binary: 3.7
    nodes: 3
    workload: lease
    set: {flag: --feature-gates=FastLeaseKeepAlive=false}
    faults: partition@leader
    fault-interval: 8s
    time-limit: 40s
  control: {set: {heartbeat: 50ms, election-timeout: 250ms}}
  reproduced: 9 of 10

- id: etcd-leases-after-pause
  reason: A paused leader revokes live leases when it resumes
  workaround-by: client
  description: See [the report](../found/etcd-leases-end-early.md).
  versions: [3.5, 3.6, 3.7.5]
  match:
    - anomaly: lease-expired-early
      cause: leases-after-pause
      after: {effect: [suspends, starves], within: 27s}
    # Any other stall is what etcd-renewed-leases looks like, so that leader must be seen to have its fix.
    - anomaly: lease-expired-early
      cause: [leases-after-pause, leases-after-disk-stall]
      logged: {event: revocation-skipped, within: 27s}
  workaround: use TTLs that outlast a stall of the leader
  standalone: docs/found/etcd/leases.py
  reproducer:
    binary: 3.7
    nodes: 3
    workload: lease
    set: {flag: --feature-gates=FastLeaseKeepAlive=false}
    faults: pause@leader
    fault-interval: 5s
    time-limit: 40s
  control: {faults: pause@follower}
  reproduced: 5 of 5

- id: etcd-leases-after-stall
  reason: A leader that waited for its disk or a processor revokes live leases when it continues
  workaround-by: client
  description: >-
    The symptom of `etcd-leases-after-pause`, in a run that does not show the leadership check at work.
  versions: [3.5, 3.6, 3.7.5]
  match:
    - anomaly: lease-expired-early
      cause: leases-after-disk-stall
      after: {effect: [fails-io, stalls-disk], within: 27s}
    - anomaly: lease-expired-early
      cause: leases-after-pause
      after: {fault: any, within: 27s}
  workaround: use TTLs that outlast a stall of the leader

- id: etcd-renewed-after-revocation
  reason: A leader that is slow to apply entries renews a revoked lease
  versions: [3.7, 3.7.5]
  match:
    - anomaly: renewed-after-revocation
      matcher: unapplied-revocation
  workaround: start etcd with --feature-gates=FastLeaseKeepAlive=false
  standalone: docs/found/etcd/leases.py
  reproducer: {binary: 3.7, nodes: 3, workload: lease, call-timeout: 3s, time-limit: 34s, plan: builtin:slow-db-fsync}
  control: {set: {flag: --feature-gates=FastLeaseKeepAlive=false}}
  reproduced: 6 of 10

- id: etcd-renewed-while-running-out
  reason: A leader with a slow disk renews a lease that expired while the keep-alive waited
  workaround-by: client
  versions: [3.5, 3.6, 3.7.5]
  match:
    - anomaly: lease-expired-early
      matcher: renewed-while-expiring
  max-violations: 20
  workaround: give leases a TTL that outlasts a stall of the disk, and renew them early

- id: etcd-lease-ends-early-in-retune
  reason: While the election timeouts of members differ, a lease ends before its granted TTL
  workaround-by: client
  versions: [3.4, 3.5, 3.6, 3.7.5]
  match:
    - anomaly: lease-expired-early
      matcher: lasted-requested-ttl
  workaround: ask for a TTL of at least 1.5 times the longest election timeout
  standalone: findings/etcd-lease-ends-early-in-retune.sh

- id: etcd-timed-out-lock
  reason: A lock request or a campaign that does not succeed can leave its key in the queue
  workaround-by: client
  needs: []
  issue: https://github.com/etcd-io/etcd/issues/13330
  versions: [3.4, 3.5, 3.6, 3.7.5]
  match:
    - anomaly: lock-key-left-behind
      logged: {event: delete-refused, within: 3s}
  workaround: revoke the lease of a lock request or a campaign that did not succeed

- id: etcd-stale-linearizable-reads
  reason: A retried ReadIndex request lets a stale leader confirm reads
  description: >-
    A member retries with the same request ID, so a delayed response to the first attempt confirms reads that started
    after a new leader was elected.
  issue: https://github.com/etcd-io/etcd/issues/20418
  fixed: [3.4.42, 3.5.28, 3.6.9]
  settings: {read: linearizable}
  leads-to: stale-read
  match:
    - anomaly: [read-index-confirmed, read-index-current]
      evidence: {retried: true}
    - anomaly: "*"
      cause: stale-leader
      after:
        effect: [impairs-packets, intercepts-messages, suspends, fails-io, stalls-disk]
        fault: cpu-throttle
        within: 10s
        node: any
  workaround: upgrade etcd
  reproducer:
    nodes: 3
    rate: 400
    concurrency: 30n
    call-timeout: 8s
    time-limit: 24s
    plan: builtin:delay-then-drop-outbound
  control: {binary: 3.5.28+}
  reproduced: 3 of 5

- id: etcd-unsynced-recovery
  reason: A restarted member relies on WAL records that it has not synced
  versions: [3.4, 3.5, 3.6, 3.7.5]
  match:
    - anomaly: [term-synced, vote-synced, ack-synced]
      evidence: {recovered: true}
    # A power failure then loses those records.
    - anomaly: ["*-survives-restart", one-vote-per-term, election-restriction]
      evidence: {recovered: true, powerLost: true, votedFirst: absent}
  reproducer: {binary: 3.7, nodes: 3, rate: 20, protocol: strict, time-limit: 12s, plan: builtin:restart-while-syncing}
  control: {plan: builtin:restart-after-syncing}
  reproduced: 2 of 2

- id: etcd-resurrected-entries
  reason: Truncated log entries return after a restart
  issue: https://github.com/etcd-io/etcd/issues/22442
  versions: [3.4, 3.5, 3.6, 3.7.5]
  match:
    - anomaly: ack-survives-restart
      evidence: {longerLog: true}
    - anomaly: election-restriction
      evidence: {longerLog: true, ownVote: true, restarted: true, neverSynced: absent, votedFirst: absent}
  workaround: write a key just before a planned restart, so that a snapshot is unlikely to end the log
  reproducer: etcd-resurrected-entries.schedule

- id: etcd-removed-leader-stale-read
  reason: A leader that was removed from a cluster of two serves stale linearizable reads
  versions: [3.4, 3.7.5]
  leads-to: stale-read
  match:
    - anomaly: [stale-read, G-single-item-realtime]
      evidence: {removedLeaderOfTwo: true}
      settings: {nodes: "*"} # the size matters, but a larger cluster can shrink to two
  workaround: transfer leadership before you remove the leader
  standalone: findings/etcd-removed-leader-stale-read.sh
  reproducer: etcd-removed-leader-stale-read.schedule

- id: etcd-first-event-lacks-previous-value
  reason: The first events of a new watch lack their prev_kv
  workaround-by: client
  versions: [3.5, 3.6, 3.7.5]
  match:
    - anomaly: wrong-event
      evidence: {leadingEventsLackPrevious: true}
  max-violations: 2 # the race hits about one watch in thousands
  workaround: read the previous value with a get when an event has no prev_kv
  standalone: findings/etcd-first-event-lacks-previous-value.sh

- id: etcd-sorted-stream
  reason: RangeStream with a sort target but no order drops and repeats keys
  needs: []
  workaround-by: client
  versions: [3.7, 3.7.5]
  match:
    - anomaly: wrong-list
      request: {f: get, streamed: true, order: [version, created, modified, value], limit: absent, filter: absent}
      response: {count: ">9"} # more than the first chunk
  workaround: set no sort_target in a RangeStream
  standalone: findings/etcd-sorted-stream.sh

- id: etcd-unpinned-stream
  reason: RangeStream with a negative revision mixes revisions
  needs: []
  workaround-by: client
  versions: [3.7, 3.7.5]
  match:
    - anomaly: wrong-list
      request: {f: get, streamed: true, at: "<0"}
      response: {count: ">9"}
    - anomaly: wrong-list
      request: {f: get, streamed: true, at: "<0"}
      response: {more: true}
  workaround: ask for the latest revision with 0
  standalone: findings/etcd-unpinned-stream.sh

- id: etcd-negative-revision-in-txn
  reason: A transaction rejects a negative revision as compacted
  needs: []
  workaround-by: client
  versions: [3.4, 3.5, 3.6, 3.7.5]
  match:
    - anomaly: latest-revision-rejected
      request: {f: txn}
  workaround: ask for the latest revision with 0
  standalone: findings/etcd-negative-revision-in-txn.sh
  reproducer: etcd-negative-revision-in-txn.schedule

- id: etcd-stale-empty-txn
  reason: A transaction without steps compares against the member's local state
  workaround-by: client
  versions: [3.4, 3.5, 3.6, 3.7.5]
  match:
    - anomaly: stale-read
      evidence: {steps: 0}
  workaround: give the transaction a linearizable range as a step
  standalone: findings/etcd-stale-empty-txn.sh
  reproducer: etcd-stale-empty-txn.schedule

- id: etcd-early-progress
  reason: On a busy stream, a progress notification overtakes the backlog of a new watch
  needs: []
  workaround-by: client
  versions: [3.4, 3.5, 3.6, 3.7.5]
  match:
    - anomaly: wrong-response
      evidence: {defect: progress-before-confirmation}
  workaround: request progress only once all watches of a stream are confirmed, and create later ones on another stream
  standalone: findings/etcd-early-progress.sh

- id: etcd-rejected-update-applied
  reason: A rejected member update takes effect on each member at its restart
  versions: [3.7, 3.7.5]
  match:
    - anomaly: rejected-request-applied
      evidence: {subject: MemberUpdate with another member's peer URL}
  workaround: after a rejected member update, send one with the member's current peer URLs
  standalone: findings/etcd-rejected-update-applied.sh

- id: etcd-learner-limits-diverge
  reason: Members with different values of --max-learners disagree on who is a member
  versions: [3.6, 3.7.5]
  match:
    - anomaly: views-diverged
      evidence: {states: "*learner*http://127.0.0.1:2"} # the second learner that the operator adds
      after: {fault: retune, within: 0s, node: any, measured: {max-learners: "*"}}
    - anomaly: membership-reverted
      after: {fault: retune, within: 5s, node: any, measured: {max-learners: "*"}}
      matcher: same-voters
  workaround: add no learner while --max-learners differs between members
  standalone: findings/etcd-learner-limits-diverge.sh

- id: etcd-stale-applied-index
  reason: A member reports its old applied index after a snapshot
  leads-to: wrong-response
  versions: [3.7, 3.7.5]
  workaround: send a write through another member
  standalone: findings/etcd-stale-applied-index.sh

- id: etcd-wal-checksum-mismatch
  reason: An etcd member cannot read its own WAL
  versions: [3.7, 3.7.5]
  symptoms:
    - anomaly: "failed-restart (*walpb: crc mismatch*"
  workaround: replace the member

- id: etcd-failed-cancel-succeeds
  reason: A failed cancellation of a downgrade reports success
  leads-to: wrong-response
  versions: [3.7, 3.7.5]
  workaround: repeat the request until the member's status shows no downgrade
  standalone: findings/etcd-failed-cancel-succeeds.sh

- id: etcd-false-corruption-alarm
  reason: A healthy store gets a CORRUPT alarm
  leads-to: no-progress
  versions: [3.4, 3.5, 3.6, 3.7.5]
  workaround: disarm the alarm

- id: etcd-panic
  reason: A member exits with a nil pointer dereference
  versions: [3.5, 3.6, 3.7.5]
  match:
    - anomaly: crash*
      matcher: withheld-crash
  max-violations: 10
  workaround: give each member a supervisor that restarts it

- id: etcd-log-panic
  reason: A member panics as it writes its log
  versions: [3.5, 3.6, 3.7.5]
  match:
    - anomaly: [crash*, failed-restart*]
      matcher: withheld-log-crash
  max-violations: 10
  workaround: give each member a supervisor that restarts it

- id: etcd-missing-local-member
  reason: A member panics because it cannot find its own ID
  leads-to: crash
  versions: [3.5, 3.6, 3.7.5]
  match:
    - anomaly: crash*
      matcher: withheld-member-crash
  symptoms:
    - anomaly: "*failed to update; member unknown*"
  max-violations: 10

- id: etcd-skipped-snapshot
  reason: A power failure undoes an installed snapshot, and the member takes its old data to be current
  versions: [3.5, 3.6, 3.7.5]
  corrupts: true
  match:
    - anomaly: [replicas-diverged, views-diverged]
      after:
        effect: loses-unsynced
        measured: {undone: "*.snap.db to member/snap/db"}
        node: differing
        span: until-snapshot
        within: 10s
    - anomaly: "*-diverged"
      evidence: {states: absent} # two watches or responses differ
      after:
        effect: loses-unsynced
        measured: {undone: "*.snap.db to member/snap/db"}
        node: involved
        span: until-snapshot
        within: 10s
    - anomaly: corruption-alarm
      after:
        effect: loses-unsynced
        measured: {undone: "*.snap.db to member/snap/db"}
        node: involved
        span: until-snapshot
        within: 10s
    - anomaly: "*"
      request: {f: "*"} # a response to a client, but no crash and no rule of Raft
      after:
        effect: loses-unsynced
        measured: {undone: "*.snap.db to member/snap/db"}
        node: same
        span: until-snapshot
        within: 10s
  reproducer:
    binary: 3.7
    nodes: 3
    set: {snapshot-threshold: 20, catch-up-entries: 20}
    rate: 300
    time-limit: 15s
    plan: builtin:power-failure-after-snapshot
  control: {plan: builtin:kill-after-snapshot}
  reproduced: 1 of 2

# Runs avoid the next six bugs in the versions that have them (see the setting known-bugs), or meet them too rarely.

- id: etcd-watch-back-in-time
  reason: A member that receives a snapshot delivers old events to its watchers again
  leads-to: wrong-event
  issue: https://github.com/etcd-io/etcd/issues/15271
  fixed: [3.4.25, 3.5.8]
  reproducer:
    nodes: 3
    workload: store
    set: {snapshot-threshold: 100}
    time-limit: 32s
    plan: builtin:snapshot-catch-up
  control: {binary: 3.5.8+}
  reproduced: 3 of 3

- id: etcd-progress
  reason: A progress notification overtakes events that have not been delivered
  leads-to: wrong-event
  needs: []
  issue: https://github.com/etcd-io/etcd/issues/15220
  fixed: [3.4.25, 3.5.8]
  reproducer: {nodes: 3, workload: store, set: {known-bugs: 15220}, faults: none, time-limit: 8s}
  control: {binary: 3.5.8+}
  reproduced: 12 of 13

- id: etcd-compacted-deletion
  reason: A watch from the compacted revision misses a DELETE event at that revision
  leads-to: wrong-event
  needs: []
  issue: https://github.com/etcd-io/etcd/issues/18089
  fixed: [3.4.34, 3.5.16]
  reproducer: {nodes: 3, workload: store, set: {known-bugs: 18089}, faults: none, time-limit: 8s}
  control: {binary: 3.5.16+}
  reproduced: 3 of 3

- id: etcd-old-reads
  reason: A transaction that writes and reads a compacted revision makes the replicas diverge
  leads-to: replicas-diverged
  needs: []
  description: >-
    The member that received the request rejects it. The others skip the read, because they send no response, and apply
    the writes.
  issue: https://github.com/etcd-io/etcd/issues/18667
  fixed: [3.7.0]
  reproducer:
    binary: 3.5.16+
    nodes: 3
    workload: store
    set: {known-bugs: "18089,18667"}
    faults: none
    time-limit: 8s
  control: {set: {known-bugs: 18089}}
  reproduced: 3 of 3

- id: etcd-keys-without-leases
  reason: A keys_only range omits the lease of each key
  leads-to: wrong-response
  needs: []
  description: It is served from the in-memory index, which does not store lease IDs.
  issue: https://github.com/etcd-io/etcd/issues/22209
  versions: [3.7, 3.7.5]
  reproducer: {binary: 3.7, nodes: 3, workload: store, set: {known-bugs: 22209}, faults: none, time-limit: 8s}
  control: {binary: 3.6}
  reproduced: 2 of 3

- id: etcd-future-watch
  reason: After a snapshot, a watch delivers events from before its start_revision
  leads-to: wrong-event
  issue: https://github.com/etcd-io/etcd/issues/20221
  fixed: [3.4.38, 3.5.22, 3.6.2]
  reproducer:
    binary: 3.5.16
    nodes: 3
    workload: store
    set: {snapshot-threshold: 100, known-bugs: 20221}
    time-limit: 32s
    plan: builtin:snapshot-catch-up
  control: {binary: 3.5.22+}
  reproduced: 3 of 5

- id: grpc-proxy-lost-backlog
  reason: The gRPC proxy drops the backlog of a watch after the first batch
  leads-to: wrong-event
  versions: [3.7, 3.7.5]
  settings: {proxy: grpc}
  workaround: leave out --set proxy=grpc
  standalone: findings/etcd-proxy-skips-watch-backlog.sh
  reproducer:
    binary: 3.7
    workload: store
    set: {proxy: grpc}
    time-limit: 60s
    expect: {bug: grpc-proxy-lost-backlog}
  control: {set: {proxy: none}}
  reproduced: 4 of 4

- id: jetcd-two-lock-holders
  reason: A lock call that jetcd 0.8.7 retries loses its key, so that two clients hold the lock
  workaround-by: client
  settings: {jetcd: 0.8.7}
  workaround: build the client with retryMaxAttempts(0), and revoke the lease when lock() fails
  standalone: findings/jetcd-breaks-locks-and-watches.sh

- id: jetcd-orphaned-lock-key
  reason: A failed lock or campaign call of jetcd 0.8.7 leaves its key behind
  workaround-by: client
  settings: {jetcd: 0.8.7}
  workaround: revoke the lease when lock() or campaign() fails

- id: jetcd-watch-loses-backlog
  reason: A watch that jetcd 0.8.7 resumes skips the events that it had not received
  workaround-by: client
  settings: {jetcd: 0.8.7}
  workaround: close a watch in onError, and start a new one after the last revision it delivered
  standalone: findings/jetcd-breaks-locks-and-watches.sh

- id: jetcd-watch-early-event
  reason: A watch that jetcd 0.8.7 resumes delivers an event from before its start
  workaround-by: client
  settings: {jetcd: 0.8.7}
  workaround: give every watch a start revision
  standalone: findings/jetcd-breaks-locks-and-watches.sh

- id: jetcd-append
  reason: jetcd 0.8.2 retries a committed transaction, which causes aborted reads (G1a)
  description: >-
    If the connection breaks after a transaction commits but before its response arrives, the client returns only the
    response of its retry.
  issue: https://jepsen.io/analyses/jetcd-0.8.2
  reproducer:
    workload: append
    set: {client: jetcd-0.8.2}
    faults: restart@one
    fault-interval: 1s
    call-timeout: 5s
    time-limit: 14s
  control: {set: {client: jetcd-0.8.2-without-retries}}
  reproduced: 3 of 5

- id: jetcd-wr
  reason: jetcd 0.8.2 retries a committed transaction, which causes lost updates and cycles (G1c)
  description: Most runs miss it, because the node must be killed between the commit and the response.
  issue: https://github.com/etcd-io/etcd/issues/14890
  reproducer:
    workload: wr
    set: {client: jetcd-0.8.2}
    faults: restart@one
    fault-interval: 1s
    call-timeout: 5s
    time-limit: 14s
  control: {set: {client: jetcd-0.8.2-without-retries}}
  reproduced: 2 of 5

- id: etcd-serializable-reads
  documented: true
  reason: With read=serializable, a partitioned member reads from its local state
  leads-to: stale-read
  issue: https://jepsen.io/analyses/etcd-3.4.3
  settings: {read: serializable}
  match: # only for a history that is too long for SerializableReads
    - anomaly: "*"
      cause: local-read
  workaround: leave out --set read=serializable
  workaround-by: client
  reproducer:
    nodes: 3
    workload: register
    set: {read: serializable}
    faults: partition@one
    fault-interval: 3s
    time-limit: 12s
  control: {set: {read: linearizable}}

- id: etcd-lock-unfenced
  documented: true
  reason: A client keeps acting as the holder of a lock after its lease has expired
  description: >-
    The clients of this workload pause by themselves, so no fault is required. Checking the lock before each write does
    not help (workload lock-checked).
  issue: https://github.com/etcd-io/etcd/issues/11457
  settings: {workload: lock}
  workaround: run with --workload lock-fenced
  workaround-by: client
  reproducer: {nodes: 3, workload: lock, faults: pause@follower, intensity: low, fault-interval: 4s, time-limit: 15s}
  control: {workload: lock-fenced}
  reproduced: 5 of 5

- id: naive-bank
  documented: true
  reason: Transfers that read, compute and then write overwrite each other
  reproducer: {nodes: 3, workload: bank-naive, faults: none, time-limit: 5s}
  control: {workload: bank}
  reproduced: 50 of 50

- id: etcd-unsafe-no-fsync
  documented: true
  reason: With --unsafe-no-fsync, a power failure loses acknowledged writes
  settings: {unsafe-no-fsync: on}
  match:
    - anomaly: [term-synced, vote-synced, ack-synced, leader-synced]
    - anomaly: [crash*, failed-restart*]
      after: {effect: loses-unsynced, within: 30s}
    - anomaly: "*"
      cause: power-loss
  workaround: leave out --set unsafe-no-fsync=on
  reproducer:
    nodes: 3
    workload: set
    set: {unsafe-no-fsync: on}
    protocol: advisory # to show a lost write, not only the missing sync
    time-limit: 16s
    plan: builtin:power-failure
  control: {set: {unsafe-no-fsync: off}}
  reproduced: 2 of 2
