# The known bugs of Apache Ratis. See docs/reference/baseline.md for the format.
# A bug that crashes or hangs a server has no reproducer, and is matched only by its symptoms.

- id: ratis-linearizable-reads
  reason: A partitioned leader serves a stale linearizable read
  description: >-
    Reads at the same commit index share one round of heartbeats, so responses to earlier heartbeats confirm a new
    read. See [the report](../found/ratis-stale-linearizable-reads.md).
  versions: [3.0.1, 3.1.1, 3.1.3, 3.2.1, 3.2.2, 3.3.0]
  settings: {read: [linearizable, lease]}
  leads-to: stale-read
  match:
    - anomaly: read-index-confirmed
      evidence: {reportedCommitted: true}
    # In lock-step, any number of steps can pass between the election and the read.
    - anomaly: [stale-read, G-single-item-realtime]
      evidence: {brokenRule: read-index-confirmed, ruleFacts: reportedCommitted}
    - anomaly: [stale-read, G-single-item-realtime]
      evidence: {brokenRule: read-index-current, ruleFacts: staleLeader}
    - anomaly: read-index-current
      settings: {read: linearizable}
      evidence: {staleLeader: true}
    - anomaly: "*"
      settings: {read: linearizable}
      cause: stale-leader
      after: {fault: any, within: 19s, node: any}
    # An expired lease falls back to the same heartbeats.
    - anomaly: read-index-current
      settings: {read: lease}
      evidence: {staleLeader: true}
    - anomaly: "*"
      settings: {read: lease}
      cause: stale-leader
      after: {fault: any, within: 19s, node: any}
  workaround: send reads through the log like writes, as --set read=logged does
  workaround-by: client
  standalone: docs/found/ratis
  reproducer: {nodes: 3, rate: 300, concurrency: 20n, time-limit: 23s, plan: builtin:drop-inbound-then-partition-leader}
  control: {set: {read: logged}}
  reproduced: 4 of 5

- id: ratis-early-read-index
  reason: A new leader returns a read index below its commit index
  versions: [3.2.2, 3.3.0]
  match:
    - anomaly: [read-index-current, read-index-confirmed]
      evidence: {firstEntry: true, staleLeader: absent}
  workaround: send reads through the log like writes, as --set read=logged does
  workaround-by: client

- id: ratis-unwritten-acks
  reason: After a truncation, a follower acknowledges entries that it has not written
  versions: [3.3.0]
  settings: {append: direct}
  match:
    - anomaly: ack-synced
      evidence: {replacedEntry: true, recovered: absent}
    # The acknowledgement that was lost has broken ack-synced, which fails the run if it was not this bug.
    - anomaly: [ack-survives-restart, election-restriction]
      evidence: {neverSynced: true, restarted: true, votedFirst: absent}

- id: ratis-resent-append
  reason: A follower acknowledges a resent append before it has written the entries
  versions: [3.0.1, 3.3.0, 3.3.1]
  settings: {append: direct}
  match:
    - anomaly: ack-synced
      evidence: {resentEntry: true, recovered: absent}
  reproducer: ratis-resent-append.schedule

- id: ratis-composed-appends
  reason: With composed appends, a follower acknowledges an entry that it never writes
  description: See [the report](../found/ratis-lost-writes.md).
  versions: [3.3.0]
  settings: {append: composed}
  match:
    - anomaly: ack-synced
      evidence: {extendedAppend: true, recovered: absent}
    - anomaly: ack-synced
      evidence: {replacedEntry: true, recovered: absent}
  leads-to: lost-write
  workaround: set raft.server.log.append-entries.compose.enabled=false, as --set append=direct does

- id: ratis-unsynced-term
  reason: A candidate responds to leaders with its new term before syncing it
  description: No harm is known. See [the report](../found/ratis-double-vote.md) of the same race.
  versions: [3.2.2, 3.3.0]
  match:
    - anomaly: [term-synced, term-survives-restart]
      evidence: {rejection: true, recovered: absent, powerLost: absent}
    - anomaly: term-synced
      evidence: {candidateHeartbeat: true, recovered: absent}
    - anomaly: term-survives-restart
      evidence: {neverSynced: true}

- id: ratis-unstored-term
  reason: A server acts in a term that it has failed to store
  versions: [3.3.0]
  match:
    - anomaly: term-synced
      evidence: {afterIoError: true, recovered: absent}

- id: ratis-forgotten-vote
  reason: A power failure undoes the term and the vote of a server
  description: A server renames `raft-meta` into place without syncing its directory, so a term can get two leaders.
  versions: [3.0.1, 3.1.3, 3.2.2, 3.3.0, 3.3.1]
  match:
    - anomaly: [vote-survives-restart, term-survives-restart, one-vote-per-term, one-leader-per-term]
      evidence: {powerLost: true}
    - anomaly: election-restriction
      evidence: {powerLost: true, votedFirst: true}
    - anomaly: [term-decreased, vote-changed, two-leaders]
      after: {effect: loses-unsynced, within: 20s, node: involved, span: between-responses}
  reproducer: ratis-forgotten-vote.schedule

- id: ratis-double-vote
  reason: A server votes for itself and for another candidate in one term
  versions: [3.2.2, 3.3.0, 3.3.1]
  match:
    - anomaly: one-vote-per-term
      evidence: {ownVote: true, restarted: absent}
  reproducer: ratis-double-vote.schedule

- id: ratis-unelected-leader
  reason: A candidate becomes the leader of a term that it has not won
  versions: [3.1.3, 3.2.2, 3.3.0, 3.3.1]
  corrupts: true # two leaders can write different entries in one term
  match:
    - anomaly: [elected-by-quorum, one-leader-per-term]
      evidence: {unusedVotes: true}
  reproducer: ratis-unelected-leader.schedule

- id: ratis-notification-in-new-term
  reason: A deposed leader sends a snapshot notification in the new term
  versions: [3.2.2, 3.3.0]
  settings: {raft.server.log.appender.install.snapshot.enabled: false}
  match:
    - anomaly: one-vote-per-term
      evidence: {formerLeader: true}

- id: ratis-unsynced-first-entry
  reason: With asynchronous flushes, a follower acknowledges the first entry of its log before syncing it
  versions: [3.0.1, 3.1.3, 3.2.2, 3.3.0, 3.3.1]
  settings: {bootstrap: per-node, raft.server.log.async-flush.enabled: true}
  match:
    - anomaly: ack-synced
      evidence: {firstIndex: true, recovered: absent}
  reproducer: ratis-unsynced-first-entry.schedule

- id: ratis-overstated-commit
  reason: A new member reports an entry as committed that it has not received
  versions: [3.3.0]
  match:
    - anomaly: member-commit-matches
      evidence: {afterFirstBatch: true}

- id: ratis-single-voter-stale-read
  reason: A single voter serves a stale linearizable read after a restart
  versions: [3.0.1, 3.1.3, 3.2.2, 3.3.0, 3.3.1]
  leads-to: stale-read
  match:
    - anomaly: [stale-read, G-single-item-realtime]
      evidence: {soleVoterNotReady: true}
      settings: {nodes: "*"} # the size matters, but a larger cluster can shrink to one
  workaround: run at least three voters
  standalone: findings/ratis-single-voter-stale-read.sh
  reproducer: ratis-single-voter-stale-read.schedule

- id: ratis-replied-index
  reason: With REPLIED_INDEX, a new leader announces uncommitted entries as committed
  versions: [3.3.0, 3.3.1]
  settings: {raft.server.read.read-index.type: REPLIED_INDEX}
  leads-to: stale-read
  corrupts: true # followers apply entries that a later leader can replace
  match:
    - anomaly: commit-by-quorum
      evidence: {firstEntry: true}
  workaround: leave raft.server.read.read-index.type at its default
  standalone: findings/ratis-replied-index-applies-uncommitted.sh
  reproducer: ratis-replied-index.schedule

- id: ratis-add-drops-listeners
  reason: Adding a server in ADD mode removes the listeners
  versions: [3.0.1, 3.1.3, 3.2.2, 3.3.0, 3.3.1]
  settings: {reconfigure: add}
  match:
    - anomaly: lost-member*
      evidence: {signature: learner}
  workaround: name the listeners in each request, or use the mode COMPARE_AND_SET
  standalone: findings/ratis-add-drops-listeners.sh
  reproducer: ratis-add-drops-listeners.schedule

- id: ratis-skipped-joint-consensus
  reason: A new leader leaves a joint configuration that is not committed
  versions: [3.0.1, 3.1.3, 3.2.2, 3.3.0, 3.3.1]
  match:
    - anomaly: joint-consensus
      evidence: {firstEntry: true}
  reproducer: ratis-skipped-joint-consensus.schedule

- id: ratis-ignored-configuration
  reason: A server acts on an outdated configuration
  description: A real-time run cannot tell it from `ratis-reverted-configuration`, and gives both this name.
  versions: [3.1.3, 3.2.2, 3.3.0, 3.3.1]
  match:
    - anomaly: [configuration-matches, candidate-asks-voters]
      evidence: {outdatedConfiguration: true}
  reproducer: ratis-ignored-configuration.schedule

- id: ratis-reverted-configuration
  reason: A late message makes a server return to an earlier configuration
  versions: [3.1.3, 3.2.2, 3.3.0, 3.3.1]
  reproducer: ratis-reverted-configuration.schedule

- id: ratis-append-after-vote
  reason: A former candidate acknowledges an entry after voting in a later term
  versions: [3.1.3, 3.2.2, 3.3.0, 3.3.1]
  match:
    - anomaly: election-restriction
      evidence: {votedFirst: true, restarted: absent}
    # The acknowledgement can overtake a vote request that was built first.
    - anomaly: election-restriction
      evidence: {ownVote: true, restarted: absent}
  leads-to: lost-write
  reproducer: ratis-append-after-vote.schedule

- id: ratis-votes-during-snapshot-reload
  reason: While it loads an installed snapshot, a server votes as if its log ended at the previous one
  versions: [3.2.2, 3.3.0]
  match:
    - anomaly: [election-restriction, ack-survives-restart]
      evidence: {onlySnapshot: true, votedFirst: absent, neverSynced: absent}
  workaround: override getLatestSnapshot() in the state machine to read the snapshot directory
  workaround-by: state-machine
  standalone: findings/ratis-votes-during-snapshot-reload.sh

- id: ratis-stale-entries-after-snapshot
  reason: A server keeps conflicting entries when it installs a snapshot
  versions: [3.1.3, 3.3.0, 3.3.1]
  reproducer: ratis-stale-entries-after-snapshot.schedule

- id: ratis-retry-applied-twice
  reason: A leader that has restarted from a snapshot applies a retried write again
  versions: [3.2.2, 3.3.0]
  match:
    - anomaly: [write-applied-twice, duplicate-elements, unexpected-write]
      evidence: {attemptInSnapshot: true}
  workaround: detect duplicates in the state machine, by client ID and call ID, and keep those in its snapshots
  workaround-by: state-machine
  reproducer:
    nodes: 3
    set: {client: ratis}
    time-limit: 13s
    plan: builtin:restart-from-snapshots
    expect: "pipeline-order: duplicate-write"
  control: {plan: builtin:restart-from-logs}
  reproduced: 2 of 2

- id: ratis-reordered-writes
  reason: A new leader reorders the asynchronous writes of one client
  workaround-by: client
  versions: [3.3.0]
  settings: {client: ratis}
  workaround: wait for a write's reply before sending one that depends on it
  reproducer:
    nodes: 3
    set: {client: ratis}
    time-limit: 45s
    expect: "pipeline-order: reordered-writes"
  control: {faults: none}
  reproduced: 1 of 1

- id: ratis-lease-reads
  reason: Lease reads are suspected to be stale
  description: >-
    No run has shown it. Ratis measures the lease on the monotonic clock, so neither a pause nor a wall-clock jump
    extends it. One gap remains: a follower that still receives heartbeats votes for an up-to-date candidate with a
    higher term.
  versions: [3.3.0]
  reproducer:
    set: {read: lease}
    faults: pause@leader,partition@leader,clock:bump,clock:strobe
    targets: leader
    fault-interval: 2s
    time-limit: 15s
  control: {set: {read: logged}}
  reproduced: 0 of 4

- id: ratis-empty-snapshot
  reason: A server cannot start because its snapshot file is empty
  versions: [3.3.0]
  match:
    - anomaly: [crash*, failed-restart*]
      evidence: {errors: {text: "*java.io.EOFException*"}, log: "*ReplicatedStore.load(*"}
    # In lock-step, the error is part of the anomaly.
    - anomaly: failed-restart*EOFException*
      evidence: {log: "*ReplicatedStore.load(*"}
  workaround: replace that server with an empty member

- id: ratis-log-checksum-mismatch
  reason: A server cannot start because an entry of its log has a wrong checksum
  versions: [3.3.0]
  symptoms:
    - anomaly: failed-restart (*ChecksumException*
  workaround: replace that server with an empty member

- id: ratis-unreadable-log
  reason: A server cannot read its own intact log
  leads-to: crash
  versions: [3.3.0]
  symptoms:
    - anomaly: "*Resetting to invalid mark*"
  workaround: replace that server with an empty member

- id: ratis-unreadable-metadata
  reason: A server can be left with an unreadable metadata file
  versions: [3.3.0]
  symptoms:
    - anomaly: "failed-restart (*'term' not found in properties*"
  workaround: replace that server with an empty member

- id: ratis-log-worker-assertion
  reason: A follower closes itself after an assertion in its log worker fails
  description: The nodes do not work around it. See [the report](../found/ratis-stuck-follower.md).
  versions: [3.1.3, 3.2.2, 3.3.0]
  match:
    - anomaly: crash (*lastWrittenIndex == *.SegmentedRaftLogWorker$WriteLog.execute)

- id: ratis-appender-term-assertion
  reason: A log appender fails an assertion while its leader steps down
  description: The appender is about to stop anyway, and no harm to a client has been observed.
  versions: [3.3.0]
  match:
    - anomaly: internal-error (IllegalStateException in LeaderStateImpl.getCurrentTerm)
      evidence: {log: "*LogAppenderDaemon.run(*"}

- id: ratis-stuck-follower
  reason: A follower never applies another entry
  leads-to: no-progress
  description: The nodes work around it by default.
  versions: [3.3.0]

- id: ratis-stuck-first-leader
  reason: The first leader of a group never catches up with its successors
  leads-to: no-progress
  description: The nodes work around it by default.
  versions: [3.3.0]
  workaround: replace that server with an empty member

- id: ratis-leaderless-groups
  reason: Connected servers elect no leader
  description: Only the first of the two bugs in the report is recognized.
  versions: [3.2.2, 3.3.0]
  match:
    - anomaly: no-progress (no leader)
      evidence: {errors: {text: "IllegalStateException: Found duplicated element*"}}

- id: ratis-abandoned-follower
  reason: A leader sends a lagging follower neither entries nor a snapshot
  description: Its log appender fails, as in earlier releases, but is no longer started again.
  versions: [3.2.2]
  fixed: [3.3.0]
  match:
    - anomaly: no-progress (*member)
      evidence: {log: "from its leader *: NullPointerException: *: Previous TermIndex not found for firstIndex*"}
  workaround: use Ratis 3.3.0 or newer

- id: ratis-append-gap
  reason: A follower rejects every entry, because its log ends before its snapshot
  description: It has been observed only in lock-step.
  versions: [3.1.3, 3.3.0]
  match:
    - anomaly: no-progress (*member)
      evidence: {errors: {text: "*gap between start index * and first entry to append *", duringHeal: true}}

- id: ratis-rejected-snapshot
  reason: A follower keeps rejecting a snapshot that it does not need
  versions: [3.0.1]
  fixed: [3.1.0]
  match:
    - anomaly: [no-progress (*member), no-progress (message loop)]
      evidence: {errors: {text: "*commit index is *, last included index in snapshot is *", duringHeal: true}}
  workaround: use Ratis 3.1.0 or newer

- id: ratis-idle-leader
  reason: A new leader stays in office without ever accepting a write
  leads-to: no-progress
  versions: [3.3.0]

- id: ratis-log-gap
  reason: A server cannot start because its log has a gap
  leads-to: crash
  versions: [3.3.0]
  symptoms:
    - anomaly: "*Found a gap between logs*"
  workaround: replace that server with an empty member

- id: ratis-ignored-listener
  reason: A leader stops replicating to a member
  versions: [3.3.0]
  symptoms:
    - anomaly: no-progress (ignored member)

- id: ratis-stalled-requests
  reason: A member or a request stalls under a stable leader
  description: These stalls have been observed only in lock-step, and may have several causes.
  versions: [3.3.0]
  match:
    - anomaly: no-progress (unanswered write)
      evidence: {errors: {text: ["StatusRuntimeException: *", "*IllegalStateException: available = -*"]}}
    - anomaly: no-progress (refusing member)
      evidence: {overwrittenByLateAppend: true}
  symptoms:
    - anomaly: [no-progress (message loop), no-progress (unanswered administration)]

- id: ratis-stale-reads
  documented: true
  reason: With read=stale, a partitioned server reads from its local state
  leads-to: stale-read
  reproducer: {nodes: 3, set: {read: stale}, faults: partition@one, fault-interval: 3s, time-limit: 12s}
  control: {set: {read: logged}}

- id: ratis-default-reads
  documented: true
  reason: With Ratis' default reads, a stale leader reads from its local state
  leads-to: stale-read
  settings: {read: default}
  match:
    - anomaly: "*"
      cause: stale-leader
  workaround: run with --set read=logged
  reproducer:
    nodes: 3
    set: {read: default}
    rate: 300
    concurrency: 20n
    time-limit: 23s
    plan: builtin:drop-inbound-then-partition-leader
  control: {set: {read: logged}}
  reproduced: 2 of 2

- id: ratis-leader-lease
  documented: true
  replaces-rule: true
  reason: With read=lease, a lease replaces the heartbeats that confirm a read index
  settings: {read: lease}
  match:
    - anomaly: read-index-confirmed
  workaround: run with --set read=linearizable

- id: ratis-unsafe-flush
  documented: true
  reason: With flush=unsafe, a power failure loses acknowledged writes
  description: The window is short, so the reproducer widens it by slowing down fsync.
  settings: {flush: unsafe}
  match:
    - anomaly: [ack-synced, leader-synced]
    - anomaly: [crash*, failed-restart*]
      after: {effect: loses-unsynced, within: 30s}
    - anomaly: "*"
      cause: power-loss
  workaround: leave out --set flush=unsafe
  reproducer:
    nodes: 3
    set: {flush: unsafe}
    protocol: advisory # to show a lost write, not only the missing sync
    workload: set
    concurrency: 1
    time-limit: 6s
    plan: builtin:power-failure-while-syncing
  control: {set: {flush: safe}}
  reproduced: 9 of 12
