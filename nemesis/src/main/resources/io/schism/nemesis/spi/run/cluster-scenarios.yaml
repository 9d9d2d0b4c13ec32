# The scenarios of --faults targeted. None is specific to one bug or system.
# docs/how-to/write-a-scenario.md describes the format; T is the election timeout.
# Scenarios that name conditions run before the others, so only those do on which even a short run relies.

# Responses that the followers sent before the partition reach the stale leader before it learns of the new term.
- scenario: isolated-leader
  coverage: [stale-leader-read, stale-leader, packet-fault]
  plan:
    - {fault: packet:delay, hold: 3T+500ms,
       parameters: {target: leader, delay: 2.7T+300ms, jitter: 0ms, links: peers-in}, optional: true}
    - {at: 0.3T..0.5T, fault: partition@leader, hold: 2T+500ms,
       until: {event: role, role: leader, after: 0.6T+200ms..0.8T+300ms}}

# After the same partitions as in killed-leader, the leader resumes with requests and timers from an old term. The pause
# outlasts a short lease, and the leader stays isolated briefly so that it cannot learn of the new term.
- scenario: paused-leader
  coverage: [stale-leader, response-after-pause, lease-across-leaders]
  plan:
    - {fault: partition:one-link, hold: 2.4T+2s, until: {event: role, role: leader, after: 2s}, optional: true}
    - {at: 0.1T..0.3T, fault: partition:leader-drop-outbound, hold: 2.2T+2s,
       until: {event: role, role: leader, after: 2s}, optional: true}
    - {at: 0.4T, fault: partition@leader, hold: 2T+2s, until: {event: role, role: leader, after: 2s}, optional: true}
    - {at: 0.4T, fault: pause@leader, hold: 2T+1600ms, until: {event: role, role: leader, after: 1500ms..1700ms}}
    - {at: 0.7T, fault: packet:delay, hold: 1.7T, parameters: {target: all, delay: 0.03T..0.08T}, optional: true}

# Clients still query the isolated node. The reset discards the queued messages, so it may need a snapshot.
- scenario: node-left-behind
  coverage: [isolated-node-read, snapshot-installed]
  plan:
    - {fault: partition@one, hold: 2.5T+1500ms}
    - {at: 2.5T+1200ms, fault: reset@all, optional: true}

# The leader's timers keep running while its fsync is blocked, until more than 2 s after it was replaced. A blocked
# database would hold them up, so only the log is blocked.
- scenario: stalled-leader
  coverage: [disk-fault, lease-across-leaders]
  plan:
    - {fault: disk:slow-fsync, hold: 2.3T+2300ms, parameters: {target: leader, delay: 2.3T+2300ms, logOnly: "on"},
       until: {event: role, role: leader, after: 2600ms}}
    - {at: 0.4T, fault: partition@leader, hold: 1.5T+300ms, until: {event: role, role: leader}, optional: true}

# The leader's clock jumps by more than a lease or a timeout lasts, and the leader is then replaced. A skew excuses
# leases that end early, so it is brief.
- scenario: skewed-leader
  coverage: clock-fault
  plan:
    - {fault: clock:bump, hold: 2T+800ms, parameters: {target: leader, offset: [30s, -30s]},
       until: {event: role, role: leader, after: 300ms}}
    - {at: 0.1T..0.4T, fault: partition@leader, hold: 2T+500ms, until: {event: role, role: leader, after: 300ms},
       optional: true}

# One follower misses the last commits but can still be the first to start an election. The leader dies with
# unreplicated entries and with commits that the followers have not learned of. Slow links give clients time to query
# the new leader before it has committed anything.
- scenario: killed-leader
  coverage: [write-in-flight, response-after-restart]
  repeat-for: 2s
  plan:
    - {fault: partition:one-link, hold: 2.3T+300ms, until: {event: role, role: leader}, optional: true}
    - {at: 0.1T..0.3T, fault: partition:leader-drop-outbound, hold: 2.1T+300ms, until: {event: role, role: leader},
       optional: true}
    - {at: 0.4T, fault: kill@leader, hold: 1.9T+300ms, until: {event: role, role: leader}}
    - {at: 0.7T, fault: packet:delay, hold: 1.9T, parameters: {target: all, delay: 0.03T..0.08T}, optional: true}

# Any write that was acknowledged before its fsync is lost. Systems keep extra entries in memory for slow followers, but
# after a restart the log begins at the last snapshot, so a follower that was isolated before needs that snapshot.
- scenario: power-failure
  coverage: [write-before-power-failure, write-without-quorum]
  repeat-for: 2s
  plan:
    - {fault: partition:one-link, hold: 2T+2700ms, optional: true, if-missing: snapshot-installed}
    - {at: 2T+2s, fault: power@all, hold: 20ms..0.2T}

- scenario: all-killed
  coverage: [full-cluster-stop, write-without-quorum]
  repeat-for: 2s
  fallback-for: power-failure
  plan:
    - {fault: partition:one-link, hold: 2T+2700ms, optional: true, if-missing: snapshot-installed}
    - {at: 2T+2s, fault: kill@all, hold: 20ms..0.2T}

# Without a leader and with slow links, several candidates ask for votes at once.
- scenario: contested-election
  plan:
    - {fault: partition:majorities-ring, hold: 1.8T..2.5T}
    - {at: 1.2T..1.7T, fault: packet:delay, hold: 2T..3T, parameters: {target: all, delay: 0.1T..0.3T}, optional: true}

# Each winner is isolated as it wins, just as its predecessor returns with entries that were never committed.
- scenario: close-elections
  coverage: close-election
  repeat-for: 3s
  plan:
    - {fault: partition@leader, hold: 2T+500ms, until: {event: role, role: leader}}
    - {fault: partition@one, hold: 2T+500ms, parameters: {nodes: event},
       on: {event: role, role: leader, within: 2T+500ms, after: [0s, 0s..0.3T, 0s..0.3T]},
       until: {event: role, role: leader}}
    - {fault: partition@one, hold: 2T+500ms, parameters: {nodes: event},
       on: {event: role, role: leader, within: 2T+500ms, after: [0s, 0s..0.3T, 0s..0.3T]},
       until: {event: role, role: leader}}
    - {fault: partition@one, hold: 2T+500ms, parameters: {nodes: event},
       on: {event: role, role: leader, within: 2T+500ms, after: [0s, 0s..0.3T, 0s..0.3T]},
       until: {event: role, role: leader}}

# A node loses power as it sends a message that it must not forget.
- scenario: crash-on-message
  repeat-for: 2s
  plan:
    - {fault: partition@leader, hold: 2T+500ms, until: {event: message, type: vote}}
    - {fault: power@one, parameters: {nodes: event, stall: 0s},
       on: {event: message, type: [vote, vote-response, append, append-response], node: follower, within: 3T+500ms}}

# A node crashes in the election that follows the crash of the leader, with a term and a vote that it has just stored.
- scenario: crash-in-election
  repeat-for: 4s
  fallback-for: crash-on-message
  plan:
    - {fault: kill@leader}
    - {fault: kill@one, parameters: {nodes: event},
       on: {event: role, role: [candidate, leader, leader], within: 2T+500ms}}

# One node loses power at a crash point. --faults crash-point tries all such points in turn.
- scenario: power-failure-at-sync
  repeat-for: 3s
  plan:
    - {fault: power@one, parameters: {nodes: event, stall: 0s},
       on: {event: file, operation: sync, phase: [before, after], node: [leader, leader, follower], count: [1, 2, 3, 5, 8, 13], within: 1s}}

- scenario: crash-in-recovery
  repeat-for: 4s
  plan:
    - {fault: kill@all, hold: 10ms..50ms}
    - {fault: power@one, parameters: {nodes: event, stall: 0s},
       on: {event: file, phase: [before, after], count: [3, 5, 8, 13, 21, 34], within: 3T+1s}}

# With the clients held up, a follower is killed between writing and syncing the last entries. No new entry makes it sync
# again before it acknowledges them.
- scenario: crash-when-idle
  plan:
    - {fault: message:drop, hold: 1T, parameters: {target: follower, type: append}}
    - {fault: packet:delay, hold: 2T+1s, parameters: {target: all, links: clients, delay: 2T+1s, jitter: 0ms}}
    - {at: 0.9T, fault: kill@one, parameters: {nodes: event},
       on: {event: file, operation: sync, node: follower, within: 1s}}

# A node loses power just after it has created a file, which is usually a snapshot.
- scenario: crash-after-snapshot
  repeat-for: 2s
  plan:
    - {fault: power@one, parameters: {nodes: event, stall: 0s},
       on: {event: file, operation: create, phase: after, after: [0s, 1ms..30ms], within: 1500ms}, optional: true,
       background: true}
    - {at: 50ms, fault: maintenance:snapshot, optional: true}

# One node is isolated until the others have taken a snapshot. As in power-failure, it needs that snapshot after their
# restart, and loses power as it renames files to install it.
- scenario: crash-in-snapshot-install
  coverage: snapshot-installed
  plan:
    - {fault: partition@one, hold: 2T+3s, until: {event: file, operation: create, node: other, count: 4, after: 300ms}}
    - {fault: kill@all, hold: 20ms..0.2T,
       on: {event: file, operation: create, count: 4, after: 50ms, within: 2T+2700ms}}
    - {fault: power@one, parameters: {nodes: event, stall: 0s},
       on: {event: file, operation: rename, phase: [before, after], count: [1, 2, 2], within: 4T+2s}}
    - {fault: power@one, parameters: {nodes: event, stall: 0s},
       on: {event: file, operation: rename, phase: [before, after], count: [1, 2], within: 2T+1s}}

# Defragmentation replaces a file. One node is killed as it renames the file, and another loses power just afterwards.
- scenario: maintenance
  repeat-for: 3s
  plan:
    - {fault: maintenance:compact, optional: true}
    - {fault: kill@one, parameters: {nodes: event},
       on: {event: file, operation: rename, phase: [before, after], within: 1s}, optional: true, background: true}
    - {at: 50ms, fault: maintenance:defragment, parameters: {target: follower}, optional: true}
    - {at: 50ms, fault: power@one, parameters: {nodes: event, stall: 0s},
       on: {event: file, operation: rename, phase: after, node: leader, after: 2ms..10ms, within: 1s}, optional: true,
       background: true}
    - {at: 100ms, fault: maintenance:defragment, parameters: {target: leader}, optional: true}

# A follower loses power as it starts a new log segment, and the leader soon after it has done so. The full segment slows
# down all later restarts.
- scenario: log-roll
  plan:
    - {fault: power@one, parameters: {nodes: event, stall: 0s, undo: none},
       on: {event: file, operation: rename, phase: after, node: follower, within: 12s}, optional: true,
       background: true}
    - {fault: power@one, parameters: {nodes: event, stall: 0s, undo: all},
       on: {event: file, operation: rename, phase: after, node: leader, after: 50ms..200ms, within: 12s},
       background: true}
    - {at: 50ms, fault: maintenance:roll-log, parameters: {target: leader}}

# Writes are paused, so nothing but the compaction itself records the newest revision. The nodes are at different steps.
- scenario: crash-in-compaction
  repeat-for: 8s
  plan:
    - {fault: kill@all, hold: 10ms..50ms, on: {event: compaction, within: 7s, after: [0s, 1ms..45ms, 1ms..45ms]}}

# Committed entries pile up behind a blocked database, and requests for a backup queue with them. Their checkpoints then
# fall between two entries, which can store an applied index without its entry. All nodes die at one of the next syncs.
- scenario: crash-after-checkpoint
  repeat-for: 7s
  plan:
    - {fault: disk:slow-db-fsync, hold: 350ms, parameters: {target: all, delay: 1s}}
    - {at: 150ms, fault: maintenance:snapshot, parameters: {target: leader}, optional: true, background: true}
    - {at: 150ms, fault: maintenance:snapshot, parameters: {target: follower}, optional: true, background: true}
    - {at: 250ms, fault: kill@all, hold: 10ms..50ms,
       on: {event: file, operation: sync, files: state, count: [6, 7, 8, 9], within: 1s}}

# A node may stop after a failed fsync, but must not carry on as if its data were durable.
- scenario: failed-sync
  repeat-for: 2s
  plan:
    - {fault: disk:io-error, hold: 100ms..300ms, parameters: {nodes: event},
       on: {event: file, operation: sync, files: [log, log, state], count: [1, 2, 3, 5], within: 1s}}

- scenario: leadership-transfer
  repeat-for: 1500ms
  plan:
    - {fault: leadership:transfer}

# A node leads as soon as it has truncated its log, installed a snapshot or recovered, before another leader repairs
# what it got wrong. Each reset discards the queued messages, so that the node catches up in one batch.
- scenario: leader-after-truncation
  plan:
    - {fault: partition@leader, hold: 4T+1s, until: {event: role, role: leader, node: other, after: 100ms}}
    - {fault: leadership:transfer, parameters: {nodes: event},
       on: {event: message, type: append-response, outcome: accepted, node: leader, after: 10ms..0.2T, within: 5T+2s},
       background: true}
    - {fault: reset@all, on: {event: role, role: leader, after: 50ms, within: 4T+1s}, optional: true}

- scenario: leader-after-snapshot
  plan:
    - {fault: partition@one, hold: 2T+1500ms}
    - {at: 2T+1s, fault: maintenance:snapshot, parameters: {target: leader}, optional: true, background: true}
    - {at: 2T+1200ms, fault: reset@all, optional: true}
    - {at: 2T+1200ms, fault: leadership:transfer, parameters: {nodes: peer},
       on: {event: message, type: snapshot, after: 0.3T..1T, within: 2T+1s}}

- scenario: leader-after-restart
  plan:
    - {fault: kill@follower, hold: 10ms..50ms}
    - {fault: leadership:transfer, parameters: {nodes: event},
       on: {event: role, role: follower, after: 10ms..0.3T, within: 3T+4s}}

# A member is replaced in one step, after a transfer. The leader is then isolated from the old members, so that
# it commits with the new one, and they campaign in the new configuration.
- scenario: replaced-member
  coverage: membership-change
  plan:
    - {fault: leadership:transfer, optional: true}
    - {fault: membership:replace, hold: 2T+200ms, parameters: {target: [follower, follower, leader]}}
    - {fault: partition@leader, hold: 2T, optional: true}

# The leader is isolated from the old members as the new one catches up. With three nodes, those two are a majority of
# the new configuration, and the others one of the old.
- scenario: split-configuration
  plan:
    - {fault: partition@leader, hold: 3T+1s, on: {event: message, type: snapshot, within: 12s}, background: true}
    - {fault: membership:replace, hold: 1T, parameters: {target: follower}}

# The leader is isolated with a change that it could not commit, and that its followers may or may not have.
- scenario: stranded-change
  plan:
    - {fault: message:hold, hold: 1T, parameters: {target: leader, links: peers-in, type: append-response}}
    - {fault: maintenance:reconfigure, parameters: {target: leader}, background: true}
    - {at: [0s, 0.3T], fault: partition@leader, hold: 4T+500ms,
       until: {event: role, role: leader, node: other, after: 0.3T}}

# While the old leader is isolated, the node that voted for its successor is replaced. The old leader then returns and
# leads. The snapshot that the new member gets shows that the change is under way.
- scenario: missed-change
  plan:
    - {fault: partition@leader, hold: 5T+8s, until: {event: message, type: snapshot, after: 1T+500ms}}
    - {fault: leadership:transfer, parameters: {nodes: event},
       on: {event: message, type: append-response, outcome: accepted, node: leader, after: 0.5T, within: 6T+9s},
       background: true}
    - {fault: reset@all, on: {event: message, type: snapshot, after: 1T+400ms, within: 5T+8s}, optional: true,
       background: true}
    - {fault: membership:replace, hold: 3T+2s, parameters: {nodes: event},
       on: {event: message, type: vote-response, outcome: accepted, after: 0.3T, within: 4T+1s}}

# With the clients held up, no entry follows a truncation, an election or a restart and repairs what it left behind.
- scenario: idle-failover
  plan:
    - {fault: message:drop, hold: 1T, parameters: {target: leader, links: peers-out, type: append}}
    - {at: 0.3T, fault: packet:delay, hold: 6T+1s, parameters: {target: all, links: clients, delay: 6T+1s, jitter: 0ms}}
    - {at: 0.5T, fault: partition@leader, hold: 3T, until: {event: role, role: leader, node: other, after: 0.3T}}
    - {fault: kill@one, hold: 10ms..50ms, parameters: {nodes: event},
       on: {event: role, role: leader, after: 1.5T, within: 3T}}

# A learner joins and is promoted. With an even number of voters, the leader is replaced, and its successor restarts and
# must recover the new configuration.
- scenario: learner
  coverage: membership-change
  plan:
    - {fault: membership:learner, hold: 5T+4s}
    - {fault: partition@leader, hold: 3T+500ms, until: {event: role, role: leader}, optional: true}
    - {at: 3T+600ms, fault: kill@leader, hold: 10ms..50ms, optional: true}

# A second membership change reaches the leader while the first still waits for its acknowledgements.
- scenario: concurrent-reconfiguration
  repeat-for: 1500ms
  plan:
    - {fault: message:hold, hold: 0.3T+100ms..0.7T+100ms,
       parameters: {target: leader, links: peers-in, type: append-response}}
    - {fault: maintenance:reconfigure, parameters: {target: leader}, background: true}
    - {fault: maintenance:reconfigure, parameters: {target: follower}, background: true}

# One member leaves and returns while another, which has just joined, is removed.
- scenario: overlapping-membership
  plan:
    - {fault: membership:grow, hold: 1T..3T}
    - {fault: membership:shrink, hold: 1T..3T, parameters: {target: [leader, follower]}, optional: true}
