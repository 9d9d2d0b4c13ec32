# The bugs of SOFAJRaft 1.4.1 that `schism replay builtin:NAME` reproduces. Their plans are in ../plans.

- id: jraft-reads-while-replacing
  reason: A leader serves stale reads while a member is replaced
  leads-to: stale-read
  description: >-
    The leader confirms its leadership with the new configuration only, although two members of the old one may already
    have elected another leader. See docs/found/jraft-stale-reads-while-replacing.md.
  reproducer: {set: {election-ms: 5000}, rate: 100, time-limit: 18s, plan: builtin:replace-during-partition}
  control: {plan: builtin:partition-new-leader}
  reproduced: 4 of 5

- id: jraft-lease-reads
  reason: A new leader is elected before the lease of the old one has expired
  description: >-
    A follower that has just restarted does not know the leader, and grants its vote immediately.
    See docs/found/jraft-stale-lease-reads-after-restart.md.
  reproducer: {set: {election-ms: 5000, read: lease}, rate: 100, time-limit: 18s, plan: builtin:quick-restart}
  control: {set: {read: index}}
  reproduced: 2 of 5
