# Lets Schism name this bug in a failed run, and reproduce it with `schism replay builtin:jgroups-lost-writes`.

- id: jgroups-lost-writes
  reason: An isolated leader acknowledges writes that the next leader does not have
  description: >-
    A read-only request makes the leader commit its next pending entry without a majority.
    See docs/found/jgroups-raft-lost-writes.md.
  versions: [1.1.4]
  settings: {read: get}
  corrupts: true # the cluster then has two histories
  match:
    - anomaly: [lost-write, torn-write, unexpected-write, write-out-of-order, revision-used-twice, stale-read,
        replicas-diverged, watches-diverged, missed-events, missing-event, wrong-event, wrong-list, wrong-response]
      after: {fault: [partition, pause], within: 10m, node: replaced-leader}
  workaround: run with --set read=logged
  reproducer: {workload: store, concurrency: 8n, rate: 100, time-limit: 12s, plan: builtin:isolate-jgroups-leader}
  control: {set: {read: logged}}
  reproduced: 3 of 3
