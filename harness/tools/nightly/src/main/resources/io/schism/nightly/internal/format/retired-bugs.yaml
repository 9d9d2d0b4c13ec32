# The definitions of the ids that a baseline may name, but that no system's own list recognizes.
#
# Each accepts at most what it accepted as a shipped entry. The setting "version" rules out later releases, which
# "versions" alone presumes to be affected. "flush" leaves to ratis-unsafe-flush what that entry took first.

- id: ratis-unsynced-snapshot
  system: ratis
  versions: [3.3.0]
  settings: {version: [3.3.0, "*-SNAPSHOT"], flush: [safe, absent]}
  match:
    - anomaly: [crash*, failed-restart*]
      evidence: {errors: {text: "*java.io.EOFException*"}, log: "*ReplicatedStore.load(*"}
      after: {fault: any, within: 5m, measured: {lostFiles: "*/sm/snapshot.*"}}
    - anomaly: failed-restart*EOFException*
      evidence: {log: "*ReplicatedStore.load(*"}
      after: {fault: power, within: 5m, measured: {lostFiles: "*/sm/snapshot.*"}}
    - anomaly: failed-restart*the snapshot file * is damaged*
      after: {fault: power, within: 5m, measured: {lostFiles: "*/sm/meta/*"}}

- id: ratis-torn-tail
  system: ratis
  versions: [3.3.0]
  settings: {version: [3.3.0, "*-SNAPSHOT"], flush: [safe, absent]}
  match:
    - anomaly: failed-restart*ChecksumException*
      after: {fault: power, within: 5m, measured: {lostFiles: "*/log_inprogress_*"}}

- id: ratis-stuck-after-snapshot
  system: ratis
  versions: [3.3.0]
  settings: {version: [3.3.0, "*-SNAPSHOT"], snapshot-install: plain, build: release}
  match:
    - anomaly: no-progress*
      evidence: {lastSnapshot: "*", appliedIndex: "*"}
      logged: {event: snapshot-installed, within: 3m}
    - anomaly: crash (*IllegalStateException*.SegmentedRaftLogWorker$*)
      settings: {flush: [safe, absent]}
      logged: {event: snapshot-installed, within: 3m}

- id: ratis-stuck-first-leader
  system: ratis
  versions: [3.3.0]
  settings: {version: [3.3.0, "*-SNAPSHOT"], bootstrap: per-node}
  match:
    - anomaly: no-progress*
      evidence: {appliedIndex: "<1"}
      logged: {event: first-elected, within: 10m}
  max-violations: 1

- id: etcd-false-corruption-alarm
  system: etcd
  settings: {version: [3.4.*, 3.5.*, 3.6.*, 3.7.*]}
  match:
    - anomaly: corruption-alarm
      evidence: {subject: an empty store}

- id: jetcd-orphaned-lock-key
  system: etcd
  settings: {jetcd: 0.8.7}
  match:
    - anomaly: [orphaned-lock-key, orphaned-candidate-key]
      after: {fault: any, within: 1m, node: any}

- id: jetcd-watch-loses-backlog
  system: etcd
  settings: {jetcd: 0.8.7}
  match:
    - anomaly: missed-event
      evidence: {resumedAt: created}

- id: jetcd-watch-early-event
  system: etcd
  settings: {jetcd: 0.8.7}
  match:
    - anomaly: early-event
      evidence: {resumedAt: created}
