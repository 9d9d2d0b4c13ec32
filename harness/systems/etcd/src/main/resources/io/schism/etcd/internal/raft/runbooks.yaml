# The procedures of the step `runbook`. `since-minor` leaves one out on older versions, and `not-with` if the members
# have a flag that could change its responses. `only-with` lists the flags or the `wal-segment-bytes` that it needs, and
# `needs-hash-checks` asks for a short `corrupt-check`.
#
# A task is `restart`, which restarts a follower gracefully, `restart-leader`, or a request:
#
#   name    unique among all tasks and the operations of `maintain`
#   at      `leader`; by default, a follower gets the request
#   post    the path below /v3/
#   each    instead, requests of requests.yaml; each becomes a task, whose name begins with that of its request
#   get     instead, a path on the client port
#   peer    instead, the method and the path of a request to the peer port; `expect` then sees the HTTP head too
#   watch   instead, the requests of a watch stream, which is closed once its responses contain `expect`
#   stream  instead, a streamed range; the response is its keys in plain text, then `more`, `count` and `revision`,
#           and the number of keys in the `largest` chunk
#   cancel  instead, `reads`; sends the range in `body` alone, streamed and in a transaction, and cancels each at once
#   remove  instead, a part of the scratch directory to delete while its member runs
#   list    instead, a part of the scratch directory, whose file names are the response
#   file    instead, a glob in the scratch directory; the response is the printable text of its last match
#   wal     instead, a WAL in the scratch directory; the response is its first defect, or `N intact segments`
#   heard   instead, `bystander`; the response is the member IDs for which unix://bystander:1 has received messages
#           or `snapshots` or `lease-proposals`, whose response is how many of those the bystanders have received
#           or `streams`, whose response is the IDs of the members that have requested one from a bystander
#   collect instead, the name of a deferred task, whose response it verifies
#   abandon instead, `all`; closes the connections of the deferred tasks, which cancels their requests
#           `output` closes only that direction, so their responses still arrive
#   deferred
#           the runbook continues without the response; with `times`, only the last one is kept
#   bystanders
#           from this task on, the members at unix://bystander:1, :2 and so on are `following` the receiver, `stalled`
#           (they respond to everything but appends), or `silent`, as they are at first
#           `congested` ones are stalled and never end the transfer of a snapshot, and `hung` ones end no Raft request
#           `excluding` ones respond that the receiver has been removed
#   once    the first response must be the expected one
#   exits   like `once`; the receiver must then exit, and starts as usual
#   unparks the parked goroutine continues first; implies `once`, except for `collect`
#   times   how often an HTTP request is sent in a row; $N counts from 1, and $KEY is <key0001>, <key0002> and so on
#   forwarding
#           the requests that a follower forwards over HTTP are `rejected` or `truncated` at first, or `ignored`
#   since-minor
#           leaves the task out on older versions
#   before-minor
#           leaves it out from that version on
#   after-seconds
#           how far the clock of the receiver jumps first
#   headers further HTTP headers
#   body    $ID and $URL are the member ID and the peer URL of the receiver
#           `bulk` is a transaction that puts 3,600 keys, which depend on $N, and $LARGE a value of 1.2 MB
#           `heartbeat` is a stale heartbeat from X-Server-From to X-Raft-To
#           `proposal VERSION` proposes an entry in the same way, which earlier versions cannot read
#           `batch VERSION` proposes 1,000, `publication NAME` the sender's name, and `downgrade VERSION` a target
#           `takeover TERM` is a heartbeat of that term, and `none` an empty body for the peer port
#   bodies  instead, several; each becomes a task, whose name ends with its position
#   token   the authentication token
#   expect  a regular expression that the response or the error must contain; by default, a response header
#   error   instead, one that its error must contain; no attempt may succeed
#   save    the name of a variable for later tasks, which gets the first group of that expression
#           with HEX before its name, a number is hexadecimal
#
# A task with `start` restarts a follower in another way, until its next restart:
#
#   start   its `own` data directory, or the scratch directory: as a `copy` of that, `empty`, or unchanged (`scratch`)
#           `alone` is like `empty`, as the only member of a new cluster
#   flags   further command-line flags
#   environment
#           further environment variables
#   corrupt a text in the WAL of the scratch directory, in which one bit is flipped
#   tail    a `holed`, `blank`, `truncated`, `bodiless`, `clipped` or `garbled` record to append to the WAL of the
#           scratch directory, or an intact one that is `discontinuous`, `foreign`, `uncommitted` or of `unknown` type
#   without paths to remove from the scratch directory, which may end in a glob
#   with    files of garbage to add to it
#   storage-version
#           the version to write into its database
#   peers   `diverged` peers report other hashes, `incompatible` ones a later version, `outdated` ones an earlier one,
#           `downgrading` ones a downgrade, and `rejecting` ones that it has been removed
#           `uncompacted` ones report other hashes and no compaction, and `memberless` ones no members
#           `foreign` ones respond to a request for their hash like members of another cluster
#           `unstarted` ones list the members as not started, even during a partition
#           `previous` ones run the previous minor version, and report it and their members even during a partition
#           `next` ones do so with the next minor version and a downgrade, but fail the first query of each kind
#   refused it must exit, and then starts as usual
#
# During the tasks below `partitioned`, one follower is cut off from its peers, and gets the requests for a follower.
#
# `parked` names a site of that follower, and has `tasks`. The first one leads a goroutine there, which then waits. If
# the build lacks the site, the others are skipped.
#
# During a task with `wrong-hash`, the peers of its first receiver get altered hashes from it: those of the `latest`
# revision, or of a `compacted` one. $CORRUPT is its ID. With `ahead` and `overcompacted`, it reports a future revision
# as its latest or its compacted one. `scattered` alters the compacted hashes of all members, each in another way.
# With `incomparable`, it reports other hashes and no compaction, and with `unavailable` an error.
#
# The peer URLs unix://barrier:1 to :5 reject all requests, each with another HTTP error.
#
# <text> stands for its Base64 form, $CURRENT and $PREVIOUS for minor versions, and $MIN and $MAX for the limits of an
# int64. A request is repeated until it gets the expected response, so that must allow for an earlier attempt that took
# effect.

- name: maintenance
  tasks:
    - name: status
      post: maintenance/status
      expect: '"dbSize".*"leader".*"raftIndex":("\d+").*"raftTerm".*"raftAppliedIndex":\1.*"dbSizeInUse"'
    - name: hash-backend
      post: maintenance/hash
      expect: '"hash":(\d+)'
      save: HASH
    - name: put-between-hashes
      post: kv/put
      body: {key: <hashed>}
    - name: hash-changed-backend
      post: maintenance/hash
      expect: '"hash":(?!$HASH\b)(\d+)'
      save: CHANGED
    - name: apply-without-change
      post: kv/deleterange
      body: {key: <absent>}
    - name: hash-ignoring-metadata
      post: maintenance/hash
      expect: '"hash":$CHANGED\b'
    - name: defragment-follower
      post: maintenance/defragment
      expect: '^\{(}|"header")'
    - name: save-snapshot
      post: maintenance/snapshot
      expect: '(?s)^(?!.*"error").*"blob":"[\w+/]{43}="'
    - restart-leader
    - name: put-after-handover
      post: kv/put
      body: {key: <key>}

- name: space
  not-with: [max-request-bytes, quota-backend-bytes, auto-compaction-retention]
  tasks:
    - name: put-large
      post: kv/put
      body: {key: <large>, value: $LARGE}
    - name: await-used-space
      post: maintenance/status
      expect: '"dbSize":"\d{7,}".*"dbSizeInUse":"\d{7,}"'
    - name: replace-large
      post: kv/put
      body: {key: <large>}
      expect: '"revision":"(\d+)"'
      save: REPLACED
    - name: compact-large
      post: kv/compaction
      body: {revision: $REPLACED, physical: true}
      expect: '"header"|has been compacted'
    - name: defragment-large
      post: maintenance/defragment
      expect: '^\{(}|"header")'
    - name: await-freed-space
      post: maintenance/status
      expect: '"dbSize":"\d{1,6}".*"dbSizeInUse":"\d{1,6}"'

- name: members
  not-with: [max-learners]
  tasks:
    - name: add-unreachable-url
      post: cluster/member/update
      body: {ID: $ID, peerURLs: ["unix://absent:1", $URL]}
      expect: '"ID":"(\d+)"[^}]*absent'
      save: UPDATED
    - restart
    - name: list-updated-urls
      post: cluster/member/list
      expect: '"unix://absent:1","([\w:/-]+)"'
      save: REACHABLE
    - name: put-beside-unreachable-url
      post: kv/put
      body: {key: <reached>}
    - name: remove-unreachable-url
      post: cluster/member/update
      body: {ID: $UPDATED, peerURLs: [$REACHABLE]}
      expect: '^(?!.*absent).*"members"'
    - name: add-absent-learner
      post: cluster/member/add
      body: {peerURLs: ["unix://absent:1"], isLearner: true}
      expect: '"isLearner":true|Peer URLs already exists'
    - name: list-absent-learner
      post: cluster/member/list
      expect: '"ID":"(\d+)"[^}]*"isLearner":true'
      save: LEARNER
    - name: promote-absent-learner
      post: cluster/member/promote
      body: {ID: $LEARNER}
      error: 'in sync with leader'
    - name: transfer-to-learner
      at: leader
      post: maintenance/transfer-leadership
      body: {targetID: $LEARNER}
      error: 'bad leader transferee'
    - name: update-to-existing-url
      post: cluster/member/update
      body: {ID: $LEARNER, peerURLs: [$URL]}
      error: 'Peer URLs already exists'
    - name: update-absent-learner
      post: cluster/member/update
      body: {ID: $LEARNER, peerURLs: ["unix://absent:2"]}
      expect: '"unix://absent:2"'
    - name: list-updated-learner
      since-minor: 7
      post: cluster/member/list
      expect: '"unix://absent:2"[^}]*"isLearner":true'
    # A follower sends nothing to a learner, so only its streams can lead it to the last URL.
    - name: move-learner-behind-barriers
      post: cluster/member/update
      body:
        ID: $LEARNER
        peerURLs: ["unix://barrier:1", "unix://barrier:2", "unix://barrier:3", "unix://barrier:4", "unix://barrier:5",
          "unix://bystander:1"]
    - name: dial-next-url-after-http-error
      heard: streams
      expect: '\b$ID\b'
    - name: remove-absent-learner
      post: cluster/member/remove
      body: {ID: $LEARNER}
      expect: '^(?!.*"$LEARNER").*"members"|member not found'
    - name: stream-as-removed-member
      peer: GET /raft/stream/message/$HEXLEARNER
      headers: {X-Server-Version: $CURRENT.0}
      expect: '^HTTP/1.. 410'
    - name: decode-snapshot-beyond-size-limit
      since-minor: 7
      peer: POST /raft/snapshot
      headers: {X-Server-Version: $CURRENT.0}
      body: not a length
      expect: '^HTTP/1.. 4\d\d'
    - name: to-peer-handler
      since-minor: 7
      each: [get-message, get-snapshot, post-stream, post-hash, post-downgrade]
      expect: '^HTTP/1.. 405'
    - name: stream-as-stranger
      peer: GET /raft/stream/message/1
      headers: {X-Server-Version: $CURRENT.0}
      expect: '(?is)^HTTP/1.. 404(?=.*X-Server-Version: $CURRENT).*X-Etcd-Cluster-ID'
    - name: stream-from-other-cluster
      peer: GET /raft/stream/message/1
      headers: {X-Server-Version: $CURRENT.0, X-Etcd-Cluster-ID: 1}
      expect: '(?s)^HTTP/1.. 412.*cluster ID mismatch'
    - name: send-from-other-cluster
      peer: POST /raft
      headers: {X-Server-Version: $CURRENT.0, X-Etcd-Cluster-ID: 1}
      expect: '(?s)^HTTP/1.. 412.*cluster ID mismatch'
    - name: send-snapshot-from-other-cluster
      peer: POST /raft/snapshot
      headers: {X-Server-Version: $CURRENT.0, X-Etcd-Cluster-ID: 1}
      expect: '(?s)^HTTP/1.. 412.*cluster ID mismatch'
    - name: send-from-old-version
      peer: POST /raft
      headers: {X-Server-Version: 2.3.0}
      expect: '(?s)^HTTP/1.. 412.*incompatible version'
    - name: send-from-future-version
      peer: POST /raft
      headers: {X-Server-Version: 9.0.0, X-Min-Cluster-Version: 9.0.0}
      expect: '(?s)^HTTP/1.. 412.*incompatible version'
    - name: report-version
      peer: GET /version
      expect: '"etcdserver":"$CURRENT.*"etcdcluster":"$CURRENT'
    - name: add-existing-url
      post: cluster/member/add
      body: {peerURLs: [$URL], isLearner: true}
      error: 'Peer URLs already exists'
    - name: update-stranger
      post: cluster/member/update
      body: {ID: 1, peerURLs: ["unix://stranger:1"]}
      error: 'member not found'
    - name: remove-stranger
      post: cluster/member/remove
      body: {ID: 1}
      error: 'member not found'
    - name: promote-stranger
      post: cluster/member/promote
      body: {ID: 1}
      error: 'member not found'
    - name: promote-voter
      post: cluster/member/promote
      body: {ID: $ID}
      error: 'can only promote a learner'
    - name: transfer-to-stranger
      at: leader
      post: maintenance/transfer-leadership
      body: {targetID: 1}
      error: 'bad leader transferee'
    - name: transfer-at-follower
      post: maintenance/transfer-leadership
      body: {targetID: $ID}
      error: 'not leader'
    - restart
    - name: stream-as-removed-member-after-restart
      peer: GET /raft/stream/message/$HEXLEARNER
      headers: {X-Server-Version: $CURRENT.0}
      expect: '^HTTP/1.. 410'
    - name: list-published-members
      post: cluster/member/list
      expect: '"members":\[(\{"ID":"\d+","name":"n\d","peerURLs":\["[^"]+"],"clientURLs":\["[^"]+"][^}]*},?)+]'
    - name: add-unreachable-url-to-leader
      at: leader
      post: cluster/member/update
      body: {ID: $ID, peerURLs: ["unix://absent:1", $URL]}
      expect: '"ID":"(\d+)"[^}]*absent'
      save: UPDATED
    - name: list-urls-of-leader
      post: cluster/member/list
      expect: '"unix://absent:1","([\w:/-]+)"'
      save: REACHABLE
    - name: over-http-at-second-url
      each: [promote-member]
      error: 'member not found'
    - name: grant-to-forward
      post: lease/grant
      body: {ID: 11, TTL: 9999}
      expect: '"header"|already exists'
    - name: at-second-url-of-leader
      each: [renew, time-to-live]
      expect: '"TTL":"\d{4,}"'
    - name: after-forwarding
      each: [revoke]
      expect: '"header"|lease not found'
    - name: remove-unreachable-url-from-leader
      post: cluster/member/update
      body: {ID: $UPDATED, peerURLs: [$REACHABLE]}
      expect: '^(?!.*absent).*"members"'

- name: keys
  tasks:
    - name: put
      post: kv/put
      body: {key: <key>, value: <one>}
    - name: put-keeping-value
      post: kv/put
      body: {key: <key>, ignore_value: true, prev_kv: true}
      expect: '"value":"<one>"'
    - name: put-keeping-lease
      post: kv/put
      body: {key: <key>, value: <two>, ignore_lease: true}
    - name: compare-and-get
      post: kv/txn
      body: {compare: [{key: <key>, target: VALUE, value: <two>}], success: [request_range: {key: <key>}]}
      expect: '"succeeded":true.*"value":"<two>"'
    - name: compare-with-omitted-operands
      post: kv/txn
      body:
        compare:
          - {key: <key>, target: VERSION, result: GREATER}
          - {key: <key>, target: CREATE, result: GREATER}
          - {key: <key>, target: MOD, result: GREATER}
          - {key: <key>, target: VALUE, result: GREATER}
          - {key: <key>, target: LEASE}
      expect: '"succeeded":true'
    - name: put-in-transaction
      post: kv/txn
      body: {success: [request_txn: {success: [request_put: {key: <key>, value: <three>}]}]}
      expect: '"response_put"'
    - name: branch-after-nested-transactions
      post: kv/txn
      body:
        success:
          - request_txn: {success: [request_txn: {success: [request_txn: {}]}]}
          - request_txn: {compare: [{key: <key>, target: VERSION, version: 0}], failure: [request_range: {key: <key>}]}
      expect: '"value":"<three>"'
    - name: check-txn-after-nested-transactions
      post: kv/txn
      body:
        success:
          - request_txn: {success: [request_txn: {}]}
          - request_txn: {compare: [{key: <key>, target: VERSION, version: 0}], failure: [request_put: {key: <key>, lease: 999999}]}
      error: 'lease not found'
    - name: read-before-writing
      post: kv/txn
      body: {success: [request_range: {key: <key>}, request_put: {key: <key>, value: <three>}]}
      expect: '"response_range":\{"header":\{"revision":("\d+")}.*"mod_revision":\1'
    - name: report-nested-revisions
      post: kv/txn
      body:
        success:
          - request_put: {key: <other>}
          - request_delete_range: {key: <key>}
          - request_delete_range: {key: <absent>}
          - request_range: {key: <other>}
      expect: '"revision":("\d+")(.*?"header":\{"revision":\1){4}'
    - name: report-unchanged-revision
      post: kv/txn
      body: {success: [request_delete_range: {key: <absent>}]}
      expect: '"revision":("\d+").*"header":\{"revision":\1'
    - name: delete
      post: kv/deleterange
      body: {key: <key>}
    - name: compare-missing-value
      post: kv/txn
      body: {compare: [{key: <key>, target: VALUE, result: NOT_EQUAL, value: <two>}], failure: [request_range: {key: <key>}]}
      expect: '"response_range"'
    - name: keep-missing-value
      post: kv/put
      body: {key: <key>, ignore_value: true}
      error: 'key not found'
    - name: keep-missing-lease
      post: kv/txn
      body: {success: [request_put: {key: <key>, ignore_lease: true}]}
      error: 'key not found'
    - name: read-future
      post: kv/range
      body: {key: <key>, revision: 1000000}
      error: 'future revision'
    - name: read-future-in-transaction
      post: kv/txn
      body: {success: [request_range: {key: <key>, revision: 1000000}]}
      error: 'future revision'
    - name: compact-future
      post: kv/compaction
      body: {revision: 1000000}
      error: 'future revision'
    - name: compact
      post: kv/compaction
      body: {revision: 4, physical: true}
      expect: '"header"|has been compacted'
    - restart
    - name: compact-again
      post: kv/compaction
      body: {revision: 4}
      error: 'has been compacted'
    - name: read-compacted
      post: kv/range
      body: {key: <key>, revision: 3}
      error: 'has been compacted'
    - name: read-compacted-in-transaction
      post: kv/txn
      body: {success: [request_range: {key: <key>, revision: 3}]}
      error: 'has been compacted'
    - name: read-compacted-while-writing
      post: kv/txn
      body: {success: [request_put: {key: <key>}, request_range: {key: <key>, revision: 3}]}
      error: 'has been compacted'
    - name: read-oldest
      post: kv/range
      body: {key: <key>, revision: 4}

- name: revisions
  not-with: [auto-compaction-retention]
  since-minor: 6
  tasks:
    - name: put-first-revision
      post: kv/put
      body: {key: <watched>, value: <one>}
      expect: '"revision":"(\d+)"'
      save: FIRST
    - name: put-second-revision
      post: kv/put
      body: {key: <watched>, value: <two>}
      expect: '"revision":"(\d+)"'
      save: SECOND
    - name: watch-with-duplicate-id
      watch:
        - create_request: {key: <watched>, watch_id: 5}
        - create_request: {key: <watched>, watch_id: 5}
      expect: 'duplicate watch ID'
    - name: watch-empty-range
      watch: [create_request: {key: <z>, range_end: <a>}]
      expect: 'range is empty'
    - name: assign-free-watch-ids
      watch:
        - create_request: {key: <watched>, watch_id: 1}
        - create_request: {key: <a>, range_end: <z>}
        - create_request: {key: <a>, range_end: <z>}
      expect: '"watch_id":"2","created"'
    - name: cancel-watcher-of-group
      watch:
        - create_request: {key: <watched>, watch_id: 1}
        - create_request: {key: <watched>, watch_id: 2, start_revision: $FIRST}
        - cancel_request: {watch_id: 1}
      expect: '(?s)"watch_id":"1","canceled"'
    - name: cancel-unknown-watcher-and-reuse-id
      watch:
        - cancel_request: {watch_id: 9}
        - create_request: {key: <watched>, watch_id: 1}
        - cancel_request: {watch_id: 1}
        - create_request: {key: <watched>, watch_id: 1}
        - progress_request: {}
      expect: '(?s)^(?=.*"watch_id":"-1"}).*"watch_id":"1","canceled".*"watch_id":"1","created"'
    - name: close-stream-after-events
      watch: [create_request: {key: <watched>, start_revision: $FIRST}]
      expect: '(?s)"<one>".*"<two>"'
    - name: notify-after-closed-streams
      post: kv/txn
      body: {success: [request_delete_range: {key: <watched>}, request_delete_range: {key: <w>, range_end: <x>}]}
    - name: release-cancelled-watchers
      get: /metrics
      expect: '(?s)^(?!.*\netcd_debugging_mvcc_(slow_watcher|watcher|watch_stream)_total [^0]).*etcd_server_has_leader 1'
    - name: compact-first-revision
      post: kv/compaction
      body: {revision: $SECOND, physical: true}
      expect: '"header"|has been compacted'
    - restart
    - name: watch-compacted
      watch: [create_request: {key: <watched>, start_revision: $FIRST}]
      expect: '"compact_revision":"$SECOND"'
    - name: hash-compacted-revision
      post: maintenance/hashkv
      body: {revision: $FIRST}
      error: 'has been compacted'
    - name: hash-oldest-revision
      post: maintenance/hashkv
      body: {revision: $SECOND}
      expect: '"compact_revision":"$SECOND"'
    - name: hash-future-revision
      post: maintenance/hashkv
      body: {revision: 1000000}
      error: 'future revision'
    - name: serve-hash-to-peer-without-cluster-id
      since-minor: 7
      peer: GET /members/hashkv
      headers: {X-Etcd-Cluster-ID: ""}
      expect: '(?s)^HTTP/1.. 200.*"hash"'
    - name: serve-hash-to-other-cluster
      peer: GET /members/hashkv
      headers: {X-Etcd-Cluster-ID: 1}
      expect: '^HTTP/1.. 412'

# Where the API defines no result, a member may accept a request or reject it as invalid (3) or out of range (11), but
# the data must stay intact. AA== is the key \0.
- name: boundaries
  not-with: [auto-compaction-retention, max-txn-ops]
  since-minor: 7
  tasks:
    - name: put-lower-bound
      post: kv/put
      body: {key: <b1>, value: <one>}
      expect: '"revision":"(\d+)"'
      save: LOWER
    - name: put-upper-bound
      post: kv/put
      body: {key: <b2>, value: <two>}
      expect: '"revision":"(\d+)"'
      save: UPPER
    - name: range-without-effective-bound
      post: kv/range
      bodies:
        - {key: <b>, range_end: <c>, revision: -1}
        - {key: <b>, range_end: <c>, revision: $MIN}
        - {key: <b>, range_end: <c>, revision: $UPPER}
        - {key: <b>, range_end: <c>, limit: 2}
        - {key: <b>, range_end: <c>, limit: $MAX}
        - {key: <b>, range_end: <c>, limit: $MAX, sort_target: MOD, sort_order: ASCEND}
        - {key: <b>, range_end: <c>, min_mod_revision: $LOWER, max_mod_revision: $UPPER}
        - {key: <b>, range_end: <c>, min_create_revision: $MIN, max_create_revision: $MAX}
        - {key: <b1>, range_end: AA==}
        - {key: AA==, range_end: AA==}
      expect: '^(?!.*"more").*"<one>".*"<two>"'
    - name: range-of-nothing
      post: kv/range
      bodies:
        - {key: <b1>, range_end: <b1>}
        - {key: <b2>, range_end: <b1>}
        - {key: <b2>, range_end: <b1>, limit: 1, keys_only: true}
        - {key: <b>, range_end: <b1>}
        - {key: AA==, range_end: AAE=}
        - {key: <b>, range_end: <c>, revision: 1}
        - {key: <b>, range_end: <c>, min_mod_revision: $MAX}
        - {key: <b>, range_end: <c>, min_mod_revision: $UPPER, max_mod_revision: $LOWER}
      expect: '^(?!.*"(kvs|more)").*"header"'
    - name: range-with-negative-limit
      post: kv/range
      bodies: [{key: <b>, range_end: <c>, limit: -1}, {key: <b>, range_end: <c>, limit: $MIN, sort_order: DESCEND}]
      expect: '"header"|"code":(3|11)\b'
    - name: range-stream-without-effective-bound
      stream: {key: <b>, range_end: <c>, limit: $MAX, revision: -1}
      expect: '^b1 b2 more=false count=2 '
    - name: range-stream-of-inverted-range
      stream: {key: <b2>, range_end: <b1>}
      expect: '^more=false count=0 '
    - name: delete-empty-range
      post: kv/deleterange
      bodies: [{key: <b1>, range_end: <b1>}, {key: <b2>, range_end: <b1>, prev_kv: true}, {key: <b>, range_end: <b1>}]
      expect: '^(?!.*"deleted").*"revision":"$UPPER"'
    - name: compare-with-extreme-operand
      post: kv/txn
      bodies:
        - compare: [{key: <b1>, target: VERSION, result: GREATER, version: $MIN}]
        - compare: [{key: <b1>, target: CREATE, result: LESS, create_revision: $MAX}]
        - compare: [{key: <b1>, target: MOD, result: GREATER, mod_revision: $MIN}]
        - compare: [{key: <b1>, target: LEASE, result: GREATER, lease: $MIN}]
        - compare: [{key: <b2>, range_end: <b1>, target: VERSION, version: 0}]
        - compare: [{key: <b1>, range_end: AA==, target: VERSION, result: GREATER, version: 0}]
      expect: '"succeeded":true'
    - name: apply-range-with-negative-bound
      post: kv/txn
      bodies:
        - success: [request_delete_range: {key: <absent>}, request_range: {key: <b1>, revision: -1}]
        - success: [request_delete_range: {key: <absent>}, request_range: {key: <b1>, revision: $MIN}]
        - success: [request_delete_range: {key: <absent>}, request_range: {key: <b>, range_end: <c>, limit: -1}]
      expect: '"<one>"|"code":(3|11)\b'
    - name: check-invalid-txn
      post: kv/txn
      bodies:
        - compare: [{target: VERSION}]
        - success: [request_put: {value: <two>}]
        - success: [request_delete_range: {range_end: AA==}]
        - success: [request_put: {key: <b1>, value: <two>, ignore_value: true}]
        - success: [request_put: {key: <b1>}, request_put: {key: <b1>}]
        - success: [request_put: {key: <b1>}, request_delete_range: {key: <b>, range_end: <c>}]
        - success: [request_put: {key: <b1>}, request_txn: {failure: [request_put: {key: <b1>}]}]
        - failure: [{}]
      error: '"code":3\b'
    - name: apply-range-of-last-revision
      post: kv/txn
      body: {success: [request_put: {key: <b1>}, request_txn: {success: [request_range: {key: <b1>, revision: $MAX}]}]}
      error: 'future revision'
    - name: compact-last-revision
      post: kv/compaction
      body: {revision: $MAX}
      error: 'future revision'
    - name: compact-negative-revision
      post: kv/compaction
      bodies: [{revision: $MIN}, {revision: -1, physical: true}]
      expect: '"header"|"code":(3|11)\b'
    - name: hash-extreme-revision
      post: maintenance/hashkv
      bodies: [{revision: $MIN}, {revision: -1}, {revision: $MAX}]
      expect: '"header"|"code":(3|11)\b'
    # All watches that lag catch up together, from the lowest revision among them.
    - name: sync-watchers-beside-extreme-revisions
      watch:
        - create_request: {key: <idle>, start_revision: -1}
        - create_request: {key: <idle>, start_revision: $MIN}
        - create_request: {key: <idle>, start_revision: $MAX}
        - create_request: {key: <b2>, range_end: <b2>, start_revision: 1}
        - cancel_request: {watch_id: -1}
        - create_request: {key: <b>, range_end: AA==, start_revision: $LOWER, watch_id: $MAX}
      expect: '"watch_id":"$MAX","events".*"<one>".*"<two>"'
    - name: watch-all-keys
      watch: [create_request: {range_end: AA==, start_revision: 1}]
      expect: '(?s)"<one>".*"<two>"'
    - name: grant-extreme-id
      post: lease/grant
      bodies: [{ID: $MIN, TTL: 9999}, {ID: -1, TTL: 9999}, {ID: $MAX, TTL: 9999}]
      expect: '"TTL":"9999"|already exists'
    - name: grant-negative-ttl
      post: lease/grant
      bodies: [{TTL: -1}, {TTL: $MIN}]
      expect: '"TTL":"[1-9]\d?"|"code":(3|11)\b'
    - name: grant-overflowing-ttl
      post: lease/grant
      body: {TTL: $MAX}
      error: 'too large lease TTL'
    - name: attach-to-extreme-id
      post: kv/put
      bodies: [{key: <a1>, lease: $MIN}, {key: <a2>, lease: -1}, {key: <a3>, lease: $MAX}]
    - name: revoke-missing-id
      post: lease/revoke
      bodies: [{ID: 0}, {ID: -2}]
      error: 'lease not found'
    - restart
    - name: renew-extreme-id
      post: lease/keepalive
      bodies: [{ID: $MIN}, {ID: -1}, {ID: $MAX}]
      expect: '"TTL":"9999"'
    - name: recover-extreme-ids
      post: lease/leases
      expect: '^(?=.*"$MIN")(?=.*"-1").*"$MAX"'
    - name: revoke-extreme-id
      post: lease/revoke
      bodies: [{ID: $MIN}, {ID: -1}, {ID: $MAX}]
      expect: '"header"|lease not found'
    - name: keep-data-within-boundaries
      post: kv/range
      body: {key: <a>, range_end: <c>}
      expect: '"<one>".*"<two>".*"count":"2"'
    - name: keep-history-within-boundaries
      post: kv/range
      body: {key: <a>, range_end: <c>, revision: $LOWER}
      expect: '"<one>".*"count":"1"'

- name: leases
  tasks:
    - name: grant
      post: lease/grant
      body: {ID: 7, TTL: 9999}
      expect: '"TTL":"9999"|already exists'
    - name: grant-again
      post: lease/grant
      body: {ID: 7, TTL: 9999}
      error: 'already exists'
    - name: grant-any-id
      post: lease/grant
      body: {TTL: 9999}
      expect: '"ID":"\d+","TTL":"9999"'
    - name: grant-forever
      post: lease/grant
      body: {ID: 8, TTL: 9000000001}
      error: 'too large lease TTL'
    - name: raise-to-min-ttl
      post: lease/grant
      body: {TTL: 0}
      expect: '"TTL":"[1-9]\d?"'
    - name: attach
      post: kv/put
      body: {key: <leased>, lease: 7}
    - name: time-to-live-at-leader
      at: leader
      post: lease/timetolive
      body: {ID: 7, keys: true}
      expect: '"TTL":"9\d{3}","grantedTTL":"9999","keys":\["<leased>"]'
    - name: time-to-live
      post: lease/timetolive
      body: {ID: 7}
      expect: '"TTL":"9\d{3}","grantedTTL":"9999"(?!,"keys")'
    - name: keep-alive-at-leader
      at: leader
      post: lease/keepalive
      body: {ID: 7}
      expect: '"TTL":"9999"'
    - name: keep-alive
      post: lease/keepalive
      body: {ID: 7}
      expect: '"TTL":"9999"'
    - name: list-leases
      post: lease/leases
      expect: '"ID":"7"'
    - name: revoke
      post: lease/revoke
      body: {ID: 7}
      expect: '"header"|lease not found'
    - name: revoke-again
      post: lease/revoke
      body: {ID: 7}
      error: 'lease not found'
    - name: time-to-live-of-revoked
      post: lease/timetolive
      body: {ID: 7}
      expect: '"TTL":"-1"'
    - name: miss-lease-time-to-live-at-leader
      at: leader
      post: lease/timetolive
      body: {ID: 7}
      expect: '"TTL":"-1"'
    - name: keep-revoked-alive
      post: lease/keepalive
      body: {ID: 7}
      expect: '"ID":"7"(?!,"TTL")'
    - name: attach-to-revoked
      post: kv/txn
      body: {success: [request_put: {key: <leased>, lease: 7}]}
      error: 'lease not found'
    - name: grant-short
      post: lease/grant
      body: {ID: 9, TTL: 2}
      expect: '"ID":"9"|already exists'
    - name: await-expiry
      post: lease/leases
      expect: '^(?!.*"ID":"9").*"header"'
    - name: grant-to-renew-too-late
      since-minor: 7
      at: leader
      post: lease/grant
      body: {ID: 12, TTL: 20}
      expect: '"ID":"12"|already exists'
    - name: renew-lease-whose-revocation-is-pending
      since-minor: 7
      at: leader
      post: lease/keepalive
      body: {ID: 12}
      after-seconds: 25
      expect: '"ID":"12"(?!,"TTL")'
    - name: grant-more-than-are-revoked-at-once
      post: lease/grant
      body: {ID: "10$N", TTL: 2}
      times: 20
      expect: '"header"|already exists'
    - name: await-expiry-of-all
      post: lease/leases
      expect: '^(?!.*"ID":"10\d\d?").*"header"'

# A new cluster has known revisions. Members of different versions compare their hashes, so those are fixed too.
- name: history
  not-with: [wal-dir, auto-compaction-retention, max-txn-ops, compaction-sleep-interval]
  since-minor: 6
  tasks:
    - partitioned:
        - name: start-with-slow-compaction
          start: alone
          flags:
            - --compaction-batch-limit=1
            - --compaction-sleep-interval=1h
            - --watch-progress-notify-interval=100ms
        - name: of-empty-index
          each: [range]
        - name: request-progress-of-idle-watcher
          watch: [create_request: {key: <idle>, watch_id: 3, progress_notify: true}]
          expect: '"revision":"1"[^}]*},"watch_id":"3"}'
        - name: withhold-progress-from-future-watcher
          watch:
            - create_request: {key: <idle>, watch_id: 4, progress_notify: true, start_revision: 9}
            - create_request: {key: <idle>, watch_id: 3, progress_notify: true, start_revision: 1}
          expect: '(?s)^(?!.*"watch_id":"4"})(.*?"watch_id":"3"}){2}'
        - name: put-generations
          post: kv/txn
          body: {success: [request_put: {key: <a>}, request_put: {key: <b>}, request_put: {key: <c>}, request_put: {key: <d>}]}
        - name: supersede-revision
          post: kv/put
          body: {key: <a>}
        - name: tombstone-below-compaction
          post: kv/deleterange
          body: {key: <b>}
        - name: tombstone-at-compaction
          post: kv/deleterange
          body: {key: <c>}
        - name: put-above-compaction
          post: kv/put
          body: {key: <e>}
        - name: tombstone-above-compaction
          post: kv/deleterange
          body: {key: <d>}
        - name: schedule-compaction
          post: kv/compaction
          body: {revision: 5}
          expect: '"header"|has been compacted'
        - name: hash-by-rev-what-index-keeps
          post: maintenance/hashkv
          body: {revision: 6}
          after-seconds: 5
          expect: '"revision":"7".*"hash":1905823584,"compact_revision":"5"'
        - name: grant-to-refresh
          post: lease/grant
          body: {ID: 21, TTL: 1000}
          expect: '"header"|already exists'
        - name: grant-to-expire
          post: lease/grant
          body: {ID: 22, TTL: 1200}
          expect: '"header"|already exists'
        - name: grant-to-promote
          post: lease/grant
          body: {ID: 23, TTL: 9999}
          expect: '"header"|already exists'
        - name: grant-max-ttl
          post: lease/grant
          body: {ID: 11, TTL: 9000000000}
          expect: '"header"|already exists'
        - name: restore-scheduled-compaction
          start: scratch
          flags: [--compaction-batch-limit=2, --feature-gates=LeaseCheckpoint=true]
        - name: await-compact-barrier
          post: kv/compaction
          body: {revision: 5, physical: true}
          expect: 'has been compacted'
        - name: with-scheduled-checkpoint
          each: [revoke]
          expect: '"header"|lease not found'
        - name: compact-in-batches
          post: kv/compaction
          body: {revision: 6, physical: true}
          expect: '"header"|has been compacted'
        - name: hash-physically-compacted-backend
          post: maintenance/hash
          expect: '"revision":"7".*"hash":(\d+)'
          save: PHYSICAL
        - name: leave-nothing-to-compact
          post: maintenance/hash
          after-seconds: 1
          expect: '"hash":$PHYSICAL\b'
        - name: report-stored-compaction-hash
          post: maintenance/hashkv
          body: {revision: 6}
          expect: '"revision":"7".*"hash":1905823584,'
        - name: update-head-of-lease-queue
          post: lease/keepalive
          body: {ID: 21}
          after-seconds: 800
          expect: '"TTL":"1000"'
        - name: find-expired-behind-refreshed-lease
          post: lease/leases
          after-seconds: 500
          expect: '^(?!.*"ID":"22").*"ID":"21"'
        - name: grant-unregistered-id
          post: lease/grant
          body: {ID: 22, TTL: 100}
          after-seconds: 10
          expect: '"header"|already exists'
        - name: expire-lease-registered-again
          post: lease/leases
          after-seconds: 110
          expect: '^(?!.*"ID":"22").*"ID":"21"'
        - name: restore-tombstone-and-checkpoints
          start: scratch
          flags: [--feature-gates=LeaseCheckpoint=true]
        - name: keep-checkpoint-of-promoted-lessor
          post: lease/timetolive
          body: {ID: 23}
          expect: '"TTL":"8\d{3}"'
        # Revisions 8 to 11 give x, y and z another order for each sort target.
        - name: attach-keys-to-detach
          post: kv/txn
          body:
            success:
              - request_put: {key: <y>, lease: 23}
              - request_put: {key: <p>, lease: 23}
              - request_put: {key: <q>, lease: 23}
        - name: detach-by-put-and-delete
          post: kv/txn
          body:
            success:
              - request_put: {key: <y>}
              - request_put: {key: <z>, value: <c>}
              - request_put: {key: <p>}
              - request_delete_range: {key: <q>}
        - name: attach-detached-key
          post: kv/txn
          body: {success: [request_put: {key: <y>, value: <a>, lease: 23}, request_put: {key: <x>, lease: 23}]}
        - name: put-ignoring-lease
          post: kv/put
          body: {key: <x>, value: <b>, ignore_lease: true}
        - name: omit-detached-keys
          post: lease/timetolive
          body: {ID: 23, keys: true}
          expect: '"keys":\[("(<x>|<y>)",?){2}]'
        - name: restore-chunk-with-detached-keys
          start: scratch
        - name: omit-detached-keys-after-restore
          post: lease/timetolive
          body: {ID: 23, keys: true}
          expect: '"keys":\[("(<x>|<y>)",?){2}]'
        - name: sort-range-results
          post: kv/txn
          body:
            success:
              - request_range: {key: <x>, range_end: <zz>, sort_target: VERSION}
              - request_range: {key: <x>, range_end: <zz>, sort_target: CREATE}
              - request_range: {key: <x>, range_end: <zz>, sort_target: VALUE, keys_only: true}
              - request_range: {key: <x>, range_end: <zz>, sort_target: MOD, sort_order: ASCEND, limit: 2}
              - request_range: {key: <x>, range_end: <zz>, sort_target: VERSION, sort_order: ASCEND, limit: 1}
              - request_range: {key: <x>, range_end: <zz>, sort_order: DESCEND, limit: 1}
          expect: '<z>.*<x>.*<y>.*<y>.*<z>.*<x>.*<y>.*<x>.*<z>.*<z>.*<y>.*<z>.*<z>'
        - name: sort-oldest-or-newest-first
          post: kv/txn
          body:
            success:
              - request_range: {key: <a>, range_end: <zz>, sort_target: MOD, sort_order: ASCEND, limit: 1}
              - request_range: {key: <a>, range_end: <zz>, sort_target: MOD, sort_order: DESCEND, limit: 1}
          expect: '"key":"<a>".*"key":"<x>"'
        - name: filter-range-results-before-limit
          post: kv/txn
          body:
            success:
              - request_range: {key: <a>, range_end: <zz>, limit: 1, min_create_revision: 10}
              - request_range: {key: <a>, range_end: <zz>, limit: 1, min_mod_revision: 11}
              - request_range: {key: <x>, range_end: <zz>, limit: 1, max_mod_revision: 9}
              - request_range: {key: <x>, range_end: <zz>, limit: 1, max_create_revision: 9}
          expect: '<x>[^}]*}],"count".*<x>.*<z>.*<y>[^}]*}],"more":true'
        - name: count-revisions-in-index
          post: kv/txn
          body:
            success:
              - request_range: {key: <q>, count_only: true}
              - request_range: {key: <q>, keys_only: true}
              - request_range: {key: <a>, count_only: true, revision: 6}
              - request_range: {key: <x>, keys_only: true, revision: 11}
              - request_range: {key: <x>, range_end: <zz>, keys_only: true, limit: 1}
          expect: '("11"}}}.*){2}},"count":"1".*"version":"2"[^}]*}],"count":"1".*"more":true,"count":"3"'
        - name: compare-kv-with-each-target
          post: kv/txn
          body:
            compare:
              - {key: <x>, target: CREATE, create_revision: 10}
              - {key: <x>, target: MOD, result: LESS, mod_revision: 12}
              - {key: <x>, target: VERSION, result: NOT_EQUAL, version: 3}
              - {key: <x>, target: LEASE, lease: 23}
            success:
              - request_txn: {compare: [{key: <x>, target: VERSION, result: LESS, version: 2}]}
              - request_txn: {compare: [{key: <x>, target: VERSION, result: GREATER, version: 2}]}
              - request_txn: {compare: [{key: <x>, target: VERSION, result: NOT_EQUAL, version: 2}]}
          expect: '"succeeded":true,"responses"(?!.*"succeeded")'
        - name: check-range-at-oldest-and-latest-revision
          post: kv/txn
          body: {success: [request_range: {key: <a>, revision: 6}, request_range: {key: <x>, revision: 11}]}
          expect: '<a>.*<x>'
        - name: check-range-at-next-revision
          post: kv/txn
          body: {success: [request_range: {key: <a>, revision: 12}]}
          error: 'future revision'
        - name: omit-values-that-were-not-requested
          post: kv/txn
          body:
            success:
              - request_range: {key: <x>, range_end: <zz>, sort_target: VALUE, keys_only: true}
              - request_put: {key: <x>, ignore_value: true}
              - request_put: {key: <new>, prev_kv: true}
              - request_delete_range: {key: <z>}
          expect: '^(?!.*"(value|prev_kvs?)").*"deleted":"1"'
        - name: check-lease-of-put
          post: kv/put
          body: {key: <x>, lease: 24}
          error: 'lease not found'
        - name: list-member-of-history
          post: cluster/member/list
          expect: '"ID":"(\d+)"'
          save: LONE
        # The only member applies a request at once, so its first response counts.
        - name: report-revision-of-compaction
          post: kv/compaction
          body: {revision: 7, physical: true}
          expect: '"cluster_id":"\d+","member_id":"\d+","revision":"12","raft_term":"\d+"'
          once: true
        - name: with-revision-in-header
          each: [grant, list-leases]
          expect: '"cluster_id":"\d+","member_id":"\d+","revision":"12","raft_term":"\d+"'
        - name: hash-backend-without-alarm
          post: maintenance/hash
          expect: '"hash":(\d+)'
          save: UNALARMED
        - name: activate-alarm-to-list
          post: maintenance/alarm
          body: {action: ACTIVATE, memberID: 1, alarm: NOSPACE}
          expect: '"alarms":\[\{"memberID":"1","alarm":"NOSPACE"}]'
        - name: hash-backend-with-alarm
          post: maintenance/hash
          expect: '"hash":(?!$UNALARMED\b)(\d+)'
          save: ALARMED
        - name: update-url-to-hash
          post: cluster/member/update
          body: {ID: $LONE, peerURLs: ["unix://alone:2"]}
        - name: hash-backend-with-changed-value
          post: maintenance/hash
          expect: '"hash":(?!$ALARMED\b)\d+'
        - name: deactivate-absent-alarm
          post: maintenance/alarm
          body: {action: DEACTIVATE, memberID: 2, alarm: NOSPACE}
          expect: '^\{("header":\{[^}]*})?}'
        - name: report-deactivated-alarm
          post: maintenance/alarm
          body: {action: DEACTIVATE, memberID: 1, alarm: NOSPACE}
          expect: '"alarms":\[\{"memberID":"1","alarm":"NOSPACE"}]'
          once: true
        # In Base64, this value contains enp6enp6 at any offset.
        - name: put-before-backend-commits
          post: kv/put
          body: {key: <saved>, value: <zzzzzzzzzzzzzzzzzzzzzzzz>}
        - name: commit-backend-before-snapshot
          post: maintenance/snapshot
          expect: 'enp6enp6'
          once: true
        - restart
    - name: put-after-history
      post: kv/put
      body: {key: <key>}

# At first the backend commits only when it must, so reads depend on its buffer. A small quota keeps its file small.
- name: backend
  not-with: [wal-dir, max-request-bytes, quota-backend-bytes, auto-compaction-retention, compaction-sleep-interval]
  since-minor: 6
  tasks:
    - name: report-default-backend-quota
      get: /metrics
      expect: '\netcd_server_quota_backend_bytes [1-9]'
    - partitioned:
        - name: start-without-periodic-commits
          start: alone
          flags: [--snapshot-count=1000, --quota-backend-bytes=1000000, --backend-batch-interval=1h]
        - name: put-into-write-buffer
          post: kv/put
          bodies: [{key: <a>}, {key: <b>}, {key: <c>}]
        - name: await-cluster-version-to-hash
          peer: GET /version
          expect: '"etcdcluster":"$CURRENT'
        - name: commit-term-before-migration
          post: maintenance/hash
          expect: '"hash":(\d+)'
          save: UNMIGRATED
        - name: read-storage-version-from-buffer
          post: maintenance/status
          after-seconds: 5
          expect: '"storageVersion":"$CURRENT'
        - name: read-storage-version-for-snapshot
          post: maintenance/snapshot
          expect: '"version":"$CURRENT'
        - name: ignore-storage-version-in-hash
          post: maintenance/hash
          expect: '"hash":$UNMIGRATED\b'
        # The compact hash check compares these hashes. No deletion forces a commit between the compactions.
        - name: buffer-first-finished-compaction
          post: kv/compaction
          body: {revision: 2}
        - name: store-hash-of-first-compaction
          post: maintenance/hashkv
          body: {revision: 2}
          expect: '"compact_revision":"-1"'
        - name: read-finished-compaction-from-buffer
          post: kv/compaction
          body: {revision: 3}
        - name: store-hash-of-next-compaction
          post: maintenance/hashkv
          body: {revision: 3}
          expect: '"compact_revision":"2"'
        - name: enable-downgrade-in-buffer
          post: maintenance/downgrade
          body: {action: ENABLE, version: $PREVIOUS}
        - name: merge-previous-storage-version-into-buffer
          post: maintenance/status
          after-seconds: 5
          expect: '"storageVersion":"$PREVIOUS'
        - name: cancel-downgrade-in-buffer
          post: maintenance/downgrade
          body: {action: CANCEL}
        - name: dedupe-storage-versions-in-buffer
          post: maintenance/status
          after-seconds: 5
          expect: '"storageVersion":"$CURRENT'
        - name: restart-with-batch-limit
          start: scratch
          flags:
            - --snapshot-count=1000
            - --quota-backend-bytes=1000000
            - --backend-batch-interval=1h
            - --backend-batch-limit=3
        - name: put-up-to-batch-limit
          post: kv/put
          body: {key: $KEY}
          times: 3
        - name: commit-at-batch-limit
          file: member/snap/db
          expect: 'key0001'
          once: true
        - name: restart-with-batch-interval
          start: scratch
          flags:
            - --snapshot-count=1000
            - --quota-backend-bytes=1000000
            - --backend-batch-interval=100ms
            - --max-snapshots=0
        - name: before-first-batch-interval
          each: [put]
        - name: put-after-first-batch-interval
          post: kv/put
          body: {key: <periodic>}
          after-seconds: 1
        - name: commit-after-batch-interval
          file: member/snap/db
          after-seconds: 1
          expect: 'periodic'
          once: true
        - name: range-keys-with-cancelled-context
          cancel: reads
          body: {key: <a>, range_end: <z>, serializable: true}
        - name: compact-after-cancelled-reads
          post: kv/compaction
          body: {revision: 4}
        - name: defrag-without-open-read-tx
          post: maintenance/defragment
          expect: '^\{(}|"header")'
        - name: remove-directory-of-backend
          remove: member/snap
        - name: defrag-without-directory
          post: maintenance/defragment
          expect: '^\{(}|"header")|"code":(?!14\b)\d'
          once: true
        - name: after-defrag-without-directory
          each: [put, range]
        - name: count-key-in-cost-of-put
          post: kv/put
          body: {key: $LARGE}
          error: 'space exceeded'
          once: true
        - restart
    - name: after-backend
      each: [put]

# Peers compare hashes with equal revisions, so a compaction that has not seen all of its history must not report one.
- name: compaction
  not-with: [wal-dir, auto-compaction-retention, max-txn-ops, compaction-sleep-interval]
  since-minor: 6
  tasks:
    - partitioned:
        - name: start-to-interrupt-compaction
          start: alone
          flags: [--compaction-batch-limit=2, --compaction-sleep-interval=1h]
        - name: to-compact-in-batches
          each: [put]
          times: 7
        - name: schedule-first-compaction
          post: kv/compaction
          body: {revision: 2, physical: true}
        - name: hash-before-interrupted-compaction
          post: maintenance/hashkv
          body: {revision: 7}
          expect: '"hash":(\d+),"compact_revision":"2"'
          save: WHOLE
        - name: schedule-compaction-to-interrupt
          post: kv/compaction
          body: {revision: 7}
        - name: resume-compaction-with-default-batch-limit
          start: scratch
          flags: [--compaction-batch-limit=0, --backend-batch-interval=1h, --snapshot-count=1000]
        - name: check-prev-compaction-completed-before-storing-hash
          post: maintenance/hashkv
          body: {revision: 7}
          expect: '"compact_revision":"7"|"hash":$WHOLE,"compact_revision":"2"'
          once: true
        - name: of-last-key
          each: [delete]
          expect: '"revision":"9"'
        - name: compact-all-but-last-tombstone
          post: kv/compaction
          body: {revision: 9, physical: true}
        - name: restore-only-tombstone-into-index
          start: scratch
        - name: of-restored-tombstone
          each: [range]
          expect: '^(?!.*"(kvs|count)").*"revision":"9"'
        - name: watch-tombstone-at-compaction
          watch: [create_request: {key: <private>, start_revision: 9}]
          expect: '"type":"DELETE","kv":\{"key":"<private>","mod_revision":"9"'
        - name: over-restored-tombstone
          each: [put]
        - name: compact-restored-tombstone
          post: kv/compaction
          body: {revision: 10, physical: true}
        - name: of-generation-after-restored-tombstone
          each: [range]
          expect: '"create_revision":"10","mod_revision":"10","version":"1"'
        - name: with-put-at-compaction
          each: [hash]
          expect: '"hash":2845006784,"compact_revision":"10"'
        - restart
    - name: after-compaction
      each: [put]

# A follower installs a snapshot while its physical compaction sleeps between two batches.
- name: overtaken-compaction
  only-with: [--snapshot-count=3, --snapshot-catchup-entries=1]
  not-with: [auto-compaction-retention, compaction-sleep-interval]
  since-minor: 6
  tasks:
    - name: start-follower-with-slow-compaction
      start: own
      flags: [--compaction-batch-limit=1, --compaction-sleep-interval=1h, --backend-batch-limit=1, --enable-pprof]
    - name: before-slow-compaction
      each: [put]
      times: 4
    - name: schedule-compaction-that-restore-stops
      post: kv/compaction
      body: {revision: 4, physical: true}
      deferred: true
    - name: during-slow-compaction
      each: [put, range]
      after-seconds: 1
    - partitioned:
        - name: sleep-between-compaction-batches
          collect: schedule-compaction-that-restore-stops
          after-seconds: 1
          expect: 'nothing yet'
          once: true
        - name: until-compacting-follower-needs-snapshot
          at: leader
          each: [put]
          times: 8
    - name: after-overtaken-compaction
      each: [range]
    - name: release-compact-barrier-after-restore
      collect: schedule-compaction-that-restore-stops
      expect: '"header"|"code":(?!14\b)\d'
    - name: of-leader-after-overtaken-compaction
      at: leader
      each: [hash]
      expect: '"hash":(\d+),"compact_revision":"4"'
      save: LEADING
    - name: after-overtaken-compaction
      each: [hash]
      expect: '"hash":$LEADING,"compact_revision":"4"'
    - name: close-backend-that-snapshot-replaced
      get: '/debug/pprof/goroutine?debug=1'
      expect: '(?s)^goroutine profile(?!.*\n[2-9] @[^\n]*\n[^\n]*backend\)\.run)'
    # The new backend commits this put at once, and must include its consistent index.
    - name: into-backend-of-snapshot
      each: [put]
      expect: '"revision":"(\d+)"'
      save: APPLIED
    - name: kill-after-applying-snapshot
      start: own
      flags: [--auth-token=invalid]
      refused: true
    - name: without-applying-twice
      each: [range]
      expect: '"mod_revision":"$APPLIED"'

# Any member that runs out of space raises the alarm, even if no client talks to it.
- name: quota
  since-minor: 6
  tasks:
    - name: start-quota-applier
      start: own
      flags: [--quota-backend-bytes=1]
    - name: beyond-quota-of-applier
      at: leader
      each: [put]
      expect: '"header"|space exceeded'
    - name: await-alarm-of-applied-put
      post: maintenance/alarm
      expect: '"memberID":"$ID","alarm":"NOSPACE"'
    - name: disarm-alarm-of-applied-put
      post: maintenance/alarm
      body: {action: DEACTIVATE, memberID: $ID, alarm: NOSPACE}
      expect: '^\{(}|"header"|"alarms")'
    - name: beyond-quota-of-applier
      at: leader
      each: [put-txn]
      expect: '"header"|space exceeded'
    - name: await-alarm-of-applied-put-txn
      post: maintenance/alarm
      expect: '"memberID":"$ID","alarm":"NOSPACE"'
    - name: disarm-alarm-of-applied-put-txn
      post: maintenance/alarm
      body: {action: DEACTIVATE, memberID: $ID, alarm: NOSPACE}
      expect: '^\{(}|"header"|"alarms")'
    - name: beyond-quota-of-applier
      at: leader
      each: [grant]
      expect: '"header"|space exceeded'
    - name: await-alarm-of-applied-grant
      post: maintenance/alarm
      expect: '"memberID":"($ID)","alarm":"NOSPACE"'
      save: FULL
    - restart
    - name: disarm-alarm-of-applied-grant
      post: maintenance/alarm
      body: {action: DEACTIVATE, memberID: $FULL, alarm: NOSPACE}
      expect: '^\{(}|"header"|"alarms")'
    - name: after-quota
      each: [put]

- name: alarms
  tasks:
    - name: raise-no-space
      post: maintenance/alarm
      body: {action: ACTIVATE, memberID: 1, alarm: NOSPACE}
      expect: '"alarm":"NOSPACE"'
    - restart
    - name: list-raised-alarms
      post: maintenance/alarm
      expect: '"alarm":"NOSPACE"'
    - name: without-space
      each: [put, put-txn, else-txn, grant]
      error: 'space exceeded'
    - name: without-space
      since-minor: 7
      each: [nested-txn]
      error: 'space exceeded'
    - name: despite-quota-alarm
      each: [range, range-txn, delete, delete-txn, list-leases]
    - name: report-alarm-as-unhealthy
      get: /health
      expect: '"health":"false"'
    - name: disarm-no-space
      post: maintenance/alarm
      body: {action: DEACTIVATE, memberID: 1, alarm: NOSPACE}
      expect: '^\{(}|"header"|"alarms")'
    - name: raise-corrupt
      post: maintenance/alarm
      body: {action: ACTIVATE, memberID: 1, alarm: CORRUPT}
      expect: '"alarm":"CORRUPT"'
    - name: while-corrupt
      each: [put, delete, put-txn, compaction, grant, revoke]
      error: 'corrupt cluster'
    - name: disarm-corrupt
      post: maintenance/alarm
      body: {action: DEACTIVATE, memberID: 1, alarm: CORRUPT}
      expect: '^\{(}|"header"|"alarms")'
    - name: raise-alarm-of-no-type
      since-minor: 7
      post: maintenance/alarm
      body: {action: ACTIVATE, memberID: 1}
      expect: '^\{(}|"header"|"code":3\b)'
    - restart
    - name: list-no-alarms
      post: maintenance/alarm
      expect: '^\{("header":\{[^}]*})?}'
    - name: put-after-alarms
      post: kv/put
      body: {key: <key>}
    - name: report-health
      get: /health
      expect: '"health":"true"'

- name: downgrade
  since-minor: 6
  tasks:
    - name: validate-old-target
      post: maintenance/downgrade
      body: {action: VALIDATE, version: "3.0"}
      error: 'invalid downgrade target'
    - name: refuse-to-enable-distant-downgrade
      post: maintenance/downgrade
      body: {action: ENABLE, version: "3.0"}
      error: 'invalid downgrade target'
    - name: convert-malformed-cluster-version
      post: maintenance/downgrade
      body: {action: VALIDATE, version: malformed}
      error: 'wrong downgrade target version format'
    - name: enable-downgrade-to-malformed-version
      since-minor: 7
      post: maintenance/downgrade
      body: {action: ENABLE, version: malformed}
      error: 'wrong downgrade target version format'
    - name: reject-unknown-downgrade-action
      post: maintenance/downgrade
      body: {action: 9, version: $PREVIOUS}
      error: '"code":(2|3|12)\b'
    - name: validate-downgrade
      post: maintenance/downgrade
      body: {action: VALIDATE, version: $PREVIOUS}
      expect: '"version":"$CURRENT'
    - name: enable-downgrade
      post: maintenance/downgrade
      body: {action: ENABLE, version: $PREVIOUS}
      expect: '"header"|in progress|invalid downgrade target'
    # The jump makes the leader propose the previous version, so its WAL has this entry when it migrates its storage.
    - name: visit-wal-entry-for-minimal-etcd-version
      since-minor: 7
      at: leader
      after-seconds: 5
      post: kv/put
      body: {key: <key>, prev_kv: true}
    - name: await-previous-storage-of-leader
      since-minor: 7
      at: leader
      post: maintenance/status
      expect: '"storageVersion":"$PREVIOUS'
    - name: await-previous-storage
      post: maintenance/status
      expect: '"storageVersion":"$PREVIOUS'
    - name: put-during-downgrade
      post: kv/put
      body: {key: <key>}
    - name: delete-during-downgrade
      post: kv/deleterange
      body: {key: <key>}
    - restart
    - name: report-downgrade
      peer: GET /downgrade/enabled
      expect: '\btrue$'
    - name: report-downgrade-target
      post: maintenance/status
      expect: '"enabled":true,"targetVersion":"$PREVIOUS'
    - name: report-previous-version
      peer: GET /version
      expect: '"etcdcluster":"$PREVIOUS'
    - name: cancel-downgrade
      post: maintenance/downgrade
      body: {action: CANCEL}
    - name: report-no-downgrade
      peer: GET /downgrade/enabled
      expect: '\bfalse$'
    - name: await-current-storage
      post: maintenance/status
      expect: '"storageVersion":"$CURRENT'
    - restart
    - name: enable-downgrade-again
      since-minor: 7
      post: maintenance/downgrade
      body: {action: ENABLE, version: $PREVIOUS}
      expect: '"header"|in progress|invalid downgrade target'
    - name: visit-conf-change-for-minimal-etcd-version
      since-minor: 7
      at: leader
      after-seconds: 5
      post: cluster/member/update
      body: {ID: $ID, peerURLs: [$URL]}
    - name: await-previous-storage-again
      since-minor: 7
      at: leader
      post: maintenance/status
      expect: '"storageVersion":"$PREVIOUS'
    - name: cancel-downgrade-again
      since-minor: 7
      post: maintenance/downgrade
      body: {action: CANCEL}
    - name: await-current-storage-again
      since-minor: 7
      post: maintenance/status
      expect: '"storageVersion":"$CURRENT'

- name: corruption
  not-with: [corrupt-check-time, compact-hash-check-time, CompactHashCheck=false]
  needs-hash-checks: true
  since-minor: 6
  tasks:
    - name: await-corruption-alarm
      post: maintenance/alarm
      expect: '"alarms":\[\{"memberID":"$CORRUPT","alarm":"CORRUPT"}]'
      wrong-hash: latest
    - name: disarm-corruption-alarm
      post: maintenance/alarm
      body: {action: DEACTIVATE, memberID: $CORRUPT, alarm: CORRUPT}
      expect: '^\{(}|"header"|"alarms")'
    - name: periodic-check-of-revision
      post: maintenance/alarm
      expect: '"alarms":\[\{"memberID":"$CORRUPT","alarm":"CORRUPT"}]'
      wrong-hash: ahead
    - name: disarm-revision-alarm
      post: maintenance/alarm
      body: {action: DEACTIVATE, memberID: $CORRUPT, alarm: CORRUPT}
      expect: '^\{(}|"header"|"alarms")'
    - name: periodic-check-of-compact-revision
      post: maintenance/alarm
      expect: '"alarms":\[\{"memberID":"$CORRUPT","alarm":"CORRUPT"}]'
      wrong-hash: overcompacted
    - name: disarm-compact-revision-alarm
      post: maintenance/alarm
      body: {action: DEACTIVATE, memberID: $CORRUPT, alarm: CORRUPT}
      expect: '^\{(}|"header"|"alarms")'
    - name: put-before-consistent-hash
      post: kv/put
      body: {key: <key>}
      expect: '"revision":"(\d+)"'
      save: CONSISTENT
    - name: compact-with-consistent-hash
      post: kv/compaction
      body: {revision: $CONSISTENT, physical: true}
      expect: '"header"|has been compacted'
    - name: pass-unchecked-revisions
      at: leader
      post: maintenance/alarm
      after-seconds: 3
      expect: '^\{("header":\{[^}]*})?}'
    - name: put-after-corruption
      post: kv/put
      body: {key: <key>}
      expect: '"revision":"(\d+)"'
      save: COMPACTED
    - name: put-before-corrupt-compaction
      post: kv/put
      body: {key: <key>}
    - name: compact-with-corruption
      post: kv/compaction
      body: {revision: $COMPACTED}
      expect: '"header"|has been compacted|corrupt cluster'
      wrong-hash: incomparable
    # The leader must neither compare these hashes nor count the revision as checked.
    - name: while-hashes-are-checked
      at: leader
      each: [status]
      after-seconds: 10
      wrong-hash: incomparable
    - name: while-peer-hash-is-unavailable
      at: leader
      each: [status]
      after-seconds: 10
      wrong-hash: unavailable
    - name: skip-peer-without-hash
      post: maintenance/alarm
      expect: '^\{("header":\{[^}]*})?}'
      wrong-hash: unavailable
    - name: skip-peer-hashes-of-other-compaction
      post: maintenance/alarm
      expect: '^\{("header":\{[^}]*})?}'
      wrong-hash: incomparable
    - name: await-compaction-alarm
      post: maintenance/alarm
      expect: '"alarms":\[\{"memberID":"$CORRUPT","alarm":"CORRUPT"}]'
      wrong-hash: compacted
    - name: check-peer-hashes-without-quorum
      post: maintenance/alarm
      expect: '^(?!(.*"memberID"){2}).*\{"alarm":"CORRUPT"}'
      wrong-hash: scattered
    - name: disarm-alarm-of-whole-cluster
      post: maintenance/alarm
      body: {action: DEACTIVATE, alarm: CORRUPT}
      expect: '^\{(}|"header"|"alarms")'
    - name: disarm-compaction-alarm
      post: maintenance/alarm
      body: {action: DEACTIVATE, memberID: $CORRUPT, alarm: CORRUPT}
      expect: '^\{(}|"header"|"alarms")'

- name: outage
  only-with: [--strict-reconfig-check=true]
  not-with: [wal-dir, max-learners, strict-reconfig-check=false]
  since-minor: 6
  tasks:
    - name: add-spare-learner
      post: cluster/member/add
      body: {peerURLs: ["unix://spare:1"], isLearner: true}
      expect: '"isLearner":true|Peer URLs already exists'
    - name: list-spare-learner
      post: cluster/member/list
      expect: '"ID":"(\d+)"[^}]*"isLearner":true'
      save: SPARE
    - name: add-surplus-learner
      post: cluster/member/add
      body: {peerURLs: ["unix://surplus:1"], isLearner: true}
      error: 'too many learner'
    - name: join-existing-cluster-beyond-max-learners
      start: empty
      flags:
        - --initial-cluster=n1=unix://peer-n1:1,n2=unix://peer-n2:1,n3=unix://peer-n3:1,spare=unix://spare:1
        - --initial-cluster-state=existing
        - --max-learners=0
      refused: true
    - name: grant-before-outage
      post: lease/grant
      body: {ID: 13, TTL: 9999}
      expect: '"header"|already exists'
    - partitioned:
        - name: propose-without-connected-peers
          post: kv/put
          body: {key: <lost>}
          expect: 'timed out|no leader|deadline exceeded|dropped'
        - name: read-index-without-leader
          post: kv/range
          body: {key: <lost>}
          expect: 'timed out|no leader|deadline exceeded'
        - name: require-leader
          post: kv/range
          headers: {Grpc-Metadata-hasleader: true}
          body: {key: <lost>, serializable: true}
          expect: 'no leader'
        - name: renew-without-leader
          post: lease/keepalive
          body: {ID: 13}
          expect: 'timed out|no leader|deadline exceeded'
        - name: time-to-live-without-leader
          post: lease/timetolive
          body: {ID: 13}
          expect: 'timed out|no leader|deadline exceeded'
        - name: without-quorum
          each: [range-txn, list-members, promote-member]
          expect: 'timed out|no leader|deadline exceeded'
          once: true
        - name: validate-downgrade-without-quorum
          post: maintenance/downgrade
          body: {action: VALIDATE, version: $PREVIOUS}
          expect: 'timed out|no leader|deadline exceeded'
          once: true
        - name: stream-range-without-quorum
          since-minor: 7
          stream: {key: <a>, range_end: <z>}
          expect: 'timed out|no leader|deadline exceeded'
          once: true
        - name: stream-range-from-local-state
          since-minor: 7
          stream: {key: <a>, range_end: <z>, serializable: true}
          expect: 'revision=[1-9]'
          once: true
        - name: with-short-deadline
          each: [put-txn, delete, compaction, grant, revoke, renew, time-to-live, update-member, promote-member, list-alarms]
          headers: {Grpc-Timeout: 100m}
          expect: 'timed out|no leader|(?i:deadline ?exceeded)|dropped|cancel'
        - name: with-short-deadline
          since-minor: 7
          each: [nested-range-txn, mixed-range-txn]
          headers: {Grpc-Timeout: 100m}
          expect: 'timed out|no leader|(?i:deadline ?exceeded)|dropped|cancel'
        - name: from-local-state
          each: [serializable-range, serializable-txn, list-local-members, status, hash]
          once: true
        - name: serve-serializable-failure-branch
          post: kv/txn
          body: {failure: [request_range: {key: <lost>, serializable: true}]}
          once: true
        - name: linearize-failure-branch
          post: kv/txn
          headers: {Grpc-Timeout: 100m}
          body: {compare: [{key: <absent>, target: VERSION, version: 1}], failure: [request_range: {key: <lost>}]}
          expect: 'timed out|no leader|(?i:deadline ?exceeded)|cancel'
        - name: remove-member-of-active-quorum
          at: leader
          post: cluster/member/remove
          body: {ID: $ID}
          expect: 'unhealthy cluster'
          once: true
        - name: identify-partitioned-member
          post: maintenance/status
          expect: '"member_id":"(\d+)"'
          save: ISOLATED
        - name: identify-connected-follower
          at: leader
          post: cluster/member/list
          expect: '"ID":"(?!$ID"|$ISOLATED")(\d+)","name"'
          save: CONNECTED
        - name: remove-follower-of-active-quorum
          at: leader
          post: cluster/member/remove
          body: {ID: $CONNECTED}
          expect: 'unhealthy cluster'
          once: true
        - name: remove-stranger-during-outage
          at: leader
          post: cluster/member/remove
          body: {ID: 1}
          error: 'member not found'
        - name: add-role-that-follower-misses
          at: leader
          post: auth/role/add
          body: {name: missed}
          expect: '"header"|already exists'
        - name: add-voter-beside-inactive-member
          at: leader
          post: cluster/member/add
          body: {peerURLs: ["unix://surplus:1"]}
          expect: 'unhealthy cluster'
          once: true
        - name: remove-learner-beside-inactive-member
          at: leader
          post: cluster/member/remove
          body: {ID: $SPARE}
          expect: '^(?!.*spare).*"members"|member not found'
        - name: put-while-streams-redial
          at: leader
          post: kv/put
          body: {key: <missed>}
        - name: put-while-pipeline-fails
          at: leader
          post: kv/put
          body: {key: <missed>}
        - name: revoke-during-outage
          at: leader
          post: lease/revoke
          body: {ID: 13}
          expect: '"header"|lease not found'
        - name: put-before-snapshot-is-sent
          at: leader
          post: kv/put
          body: {key: <missed>, value: <last>}
        - name: raise-alarm-that-follower-misses
          since-minor: 7
          at: leader
          post: maintenance/alarm
          body: {action: ACTIVATE, memberID: 1, alarm: NOSPACE}
          expect: '"alarm":"NOSPACE"'
    - name: read-after-outage
      post: kv/range
      body: {key: <missed>}
      expect: '"<last>"'
    - name: apply-snapshot-to-auth-store
      post: auth/role/get
      body: {role: missed}
    - name: apply-snapshot-to-lessor
      post: lease/leases
      expect: '^(?!.*"ID":"13").*"header"'
    - name: with-alarm-restored-from-snapshot
      since-minor: 7
      each: [put]
      error: 'space exceeded'
    - name: disarm-restored-alarm
      since-minor: 7
      post: maintenance/alarm
      body: {action: DEACTIVATE, memberID: 1, alarm: NOSPACE}
      expect: '^\{(}|"header"|"alarms")'
    # Three started voters are a quorum of four or five, but not of six. Two are no quorum of four.
    - name: add-fourth-voting-member
      at: leader
      post: cluster/member/add
      body: {peerURLs: ["unix://fourth:1"]}
      expect: '"members"|Peer URLs already exists'
    - name: list-fourth-voter
      at: leader
      post: cluster/member/list
      expect: '"ID":"(\d+)"[^}]*fourth'
      save: FOURTH
    # Earlier versions may add a member only while all voters are connected.
    - name: add-fifth-voting-member
      since-minor: 7
      at: leader
      post: cluster/member/add
      body: {peerURLs: ["unix://fifth:1"]}
      expect: '"members"|not enough started members'
    - name: list-fifth-voter
      since-minor: 7
      at: leader
      post: cluster/member/list
      expect: '"ID":"(\d+)"[^}]*fifth'
      save: FIFTH
    - name: refuse-to-add-sixth-voting-member
      since-minor: 7
      at: leader
      post: cluster/member/add
      body: {peerURLs: ["unix://sixth:1"]}
      expect: 'not enough started members'
      once: true
    - name: refuse-to-remove-third-started-member
      since-minor: 7
      at: leader
      post: cluster/member/remove
      body: {ID: $ID}
      expect: 'not enough started members'
      once: true
    - name: remove-fifth-voting-member
      since-minor: 7
      at: leader
      post: cluster/member/remove
      body: {ID: $FIFTH}
      expect: '^(?!.*fifth).*"members"|member not found'
    - name: remove-fourth-voting-member
      at: leader
      post: cluster/member/remove
      body: {ID: $FOURTH}
      expect: '^(?!.*fourth).*"members"|member not found'

- name: startup
  not-with: [wal-dir]
  since-minor: 6
  tasks:
    - name: bootstrap-member-again
      start: empty
      refused: true
    - name: join-existing-cluster-with-wrong-urls
      start: empty
      flags:
        - --initial-cluster=n1=unix://peer-n1:1,n2=unix://peer-n2:1,n3=unix://stranger:1
        - --initial-cluster-state=existing
      refused: true
    - name: validate-cluster-with-surplus-member
      start: empty
      flags:
        - --initial-cluster=n1=unix://peer-n1:1,n2=unix://peer-n2:1,n3=unix://peer-n3:1,surplus=unix://surplus:1
        - --initial-cluster-state=existing
      refused: true
    - name: join-incompatible-cluster
      start: empty
      flags: [--initial-cluster-state=existing]
      peers: incompatible
      refused: true
    - name: join-below-allowed-version-range
      start: empty
      flags: [--initial-cluster-state=existing]
      peers: outdated
      refused: true
    - name: join-with-downgrade-enabled
      start: empty
      flags: [--initial-cluster-state=existing]
      peers: downgrading
      refused: true
    - name: join-without-remote-peers
      start: empty
      flags:
        - --name=other
        - --initial-advertise-peer-urls=unix://other:1
        - --initial-cluster=other=unix://other:1,absent=unix://absent:1
        - --initial-cluster-state=existing
      refused: true
    - name: bootstrap-with-unlisted-name
      start: empty
      flags: [--name=other]
      refused: true
    - name: join-with-unlisted-name
      start: empty
      flags: [--name=other, --initial-cluster-state=existing]
      refused: true
    - name: read-all-up-to-gap-in-entries
      start: copy
      tail: discontinuous
      refused: true
    - name: read-all-up-to-conflicting-metadata
      start: copy
      tail: foreign
      refused: true
    - name: read-all-up-to-unknown-record-type
      start: copy
      tail: unknown
      refused: true
    - name: bootstrap-without-member-directory
      start: empty
      with: [member]
      refused: true
    - name: close-new-server-with-invalid-token-provider
      start: own
      flags: [--auth-token=invalid]
      refused: true
    - name: dial-as-removed-member
      start: own
      peers: rejecting
      refused: true
    - name: dial-streams-of-previous-version
      start: own
      peers: previous
    - name: over-streams-of-previous-version
      each: [put]
    - name: put-before-initial-check
      post: kv/put
      body: {key: <key>}
    - name: fail-initial-corruption-check
      start: own
      flags: [--feature-gates=InitialCorruptCheck=true]
      peers: diverged
      refused: true
    - name: before-initial-check
      since-minor: 7
      each: [compaction]
      expect: '"header"|has been compacted'
    - name: pass-initial-check-of-other-compact-revision
      since-minor: 7
      start: own
      flags: [--feature-gates=InitialCorruptCheck=true]
      peers: uncompacted
    - name: after-incomparable-hashes
      since-minor: 7
      each: [put]
    - name: pass-initial-check-beside-other-cluster
      start: own
      flags: [--feature-gates=InitialCorruptCheck=true]
      peers: foreign
    - name: after-hashes-of-other-cluster
      each: [put]
    - name: pass-initial-corruption-check
      start: own
      flags: [--feature-gates=InitialCorruptCheck=true, --initial-election-tick-advance=true]
    - name: put-after-initial-check
      post: kv/put
      body: {key: <key>}

# A copy of one member's data becomes a cluster of its own, so these tasks change nothing in the real one.
- name: recovery
  not-with: [wal-dir, max-request-bytes, quota-backend-bytes, auto-compaction-retention]
  since-minor: 6
  tasks:
    - name: put-before-disaster
      post: kv/put
      body: {key: <kept>, value: <one>}
    - partitioned:
        - name: force-new-cluster-from-wal-entries
          start: copy
          flags:
            - --force-new-cluster
            - --feature-gates=LeaseCheckpoint=true
            - --snapshot-count=1000
        - name: read-recovered
          post: kv/range
          body: {key: <kept>}
          expect: '"<one>"'
        - name: grant-for-checkpoint
          post: lease/grant
          body: {ID: 15, TTL: 1000}
          expect: '"header"|already exists'
        - name: grant-for-renewal
          post: lease/grant
          body: {ID: 16, TTL: 1000}
          expect: '"header"|already exists'
        - name: await-scheduled-checkpoint
          post: lease/leases
          after-seconds: 310
        - name: grant-whose-checkpoint-is-not-due
          post: lease/grant
          body: {TTL: 1000}
          after-seconds: 110
        - name: await-next-checkpoint
          post: lease/leases
          after-seconds: 200
        - name: renew-checkpointed-lease
          post: lease/keepalive
          body: {ID: 16}
          expect: '"TTL":"1000"'
        - name: propose-invalid-conf-change
          post: cluster/member/add
          body: {peerURLs: [$URL]}
          error: 'Peer URLs already exists'
        - name: bootstrap-with-backend-quota
          start: scratch
          flags:
            - --feature-gates=LeaseCheckpoint=true
            - --quota-backend-bytes=2000000
            - --backend-batch-interval=100ms
            - --snapshot-count=1
            - --max-wals=1
            - --max-snapshots=1
        - name: put-within-quota
          post: kv/put
          body: {key: <large>, value: $LARGE}
        - name: list-only-member
          post: cluster/member/list
          expect: '"members":\[\{[^}]*}]'
          once: true
        - name: keep-remaining-ttl
          post: lease/timetolive
          body: {ID: 15}
          expect: '"TTL":"3\d\d"'
        - name: keep-renewed-ttl
          post: lease/timetolive
          body: {ID: 16}
          expect: '"TTL":"(9|10)\d\d"'
        - name: exceed-quota
          post: kv/put
          body: {key: <large>, value: $LARGE}
          expect: 'space exceeded'
          after-seconds: 1
          once: true
        - name: list-quota-alarm
          post: maintenance/alarm
          expect: '"memberID":"$ID","alarm":"NOSPACE"'
        - name: delete-beyond-quota
          post: kv/deleterange
          body: {key: <large>}
          expect: '"revision":"(\d+)"'
          save: DELETED
        - name: compact-beyond-quota
          post: kv/compaction
          body: {revision: $DELETED, physical: true}
          expect: '"header"|has been compacted'
        - name: disarm-quota-alarm
          post: maintenance/alarm
          body: {action: DEACTIVATE, memberID: $ID, alarm: NOSPACE}
          expect: '^\{(}|"header"|"alarms")'
        - name: purge-released-wal-files
          list: member/wal
          after-seconds: 31
          expect: '^(?!(.*\.wal){3}).*\.wal'
        - name: purge-snapshot-files
          list: member/snap
          expect: '^(?!(.*\.snap( |$)){2}).*\bdb\b'
        - name: bootstrap-backend-without-defrag
          start: scratch
        - name: skip-defrag-of-backend-below-threshold
          start: scratch
          flags: [--bootstrap-defrag-threshold-megabytes=100]
        - name: report-fragmented-size
          post: maintenance/status
          expect: '"dbSize":"\d{7,}".*"dbSizeInUse":"\d{1,6}"'
        - name: defragment-backend-at-bootstrap
          start: scratch
          flags: [--bootstrap-defrag-threshold-megabytes=1, --snapshot-count=1000]
        - name: report-defragmented-size
          post: maintenance/status
          expect: '"dbSize":"\d{1,6}"'
        - name: downgrade-with-purged-wal
          post: maintenance/downgrade
          body: {action: ENABLE, version: $PREVIOUS}
          expect: '"header"|in progress|invalid downgrade target'
        - name: await-migrated-schema
          post: maintenance/status
          expect: '"storageVersion":"$PREVIOUS'
        - name: put-marker
          post: kv/put
          body: {key: <kept>, value: <checksummed>}
        - name: put-after-marker
          post: kv/put
          body: {key: <kept>}
        - name: decode-record-with-wrong-crc
          start: scratch
          corrupt: checksummed
          refused: true
    - name: read-after-disaster
      post: kv/range
      body: {key: <kept>}
      expect: '"<one>"'

# The only member of a new cluster starts with flags that the real members lack.
- name: limits
  not-with: [wal-dir, auto-compaction-retention, max-learners]
  since-minor: 6
  tasks:
    - partitioned:
        - name: start-without-purging-files
          start: alone
          flags: [--snapshot-count=1, --max-wals=0, --max-snapshots=0]
        - name: add-learner-to-remove-before-snapshot
          post: cluster/member/add
          body: {peerURLs: ["unix://absent:1"], isLearner: true}
          expect: '"member":\{"ID":"(\d+)"'
          save: GONE
        - name: remove-learner-before-snapshot
          post: cluster/member/remove
          body: {ID: $GONE}
          expect: '"members":\[\{"ID":"(\d+)"'
          save: VOTER
        - name: add-learner-before-snapshot
          post: cluster/member/add
          body: {peerURLs: ["unix://absent:2"], isLearner: true}
          expect: '"member":\{"ID":"(\d+)"'
          save: LEARNER
        - name: until-snapshot
          each: [put, put-txn]
        # After a downgrade, the previous version reads what this one only writes.
        - name: save-members-to-v2-store
          before-minor: 8
          file: member/snap/*.snap
          expect: '^(?=.*/0/members/$HEXVOTER/raftAttributes)(?=.*/0/members/$HEXLEARNER/raftAttributes).*isLearner'
        - name: save-attributes-and-removed-members-to-v2-store
          before-minor: 8
          file: member/snap/*.snap
          expect: '^(?=.*/0/members/$HEXVOTER/attributes[^}]*clientURLs).*/0/removed_members/$HEXGONE'
        - name: save-cluster-version-to-v2-store
          before-minor: 8
          file: member/snap/*.snap
          expect: '/0/version[^}]*"$CURRENT.0"'
        - name: save-conf-state-to-backend
          before-minor: 8
          file: member/snap/db
          expect: 'confState\{"voters":\[$VOTER],"learners":\[$LEARNER]'
        - name: fill-first-wal-segment
          post: kv/put
          body: {key: <large>, value: $LARGE}
          expect: '"header"|too large|larger than|space exceeded'
        - name: to-release-wal-segment
          each: [delete, delete-txn, list-alarms]
        - name: purge-no-wal-file
          list: member/wal
          after-seconds: 31
          expect: '\b0+-0+\.wal'
        - name: purge-no-snapshot-file
          before-minor: 8
          list: member/snap
          expect: '(\.snap .*){3}'
        - name: bootstrap-new-cluster
          start: alone
          flags:
            - --snapshot-count=1000
        - name: grant-before-backend-is-lost
          post: lease/grant
          body: {ID: 11, TTL: 9999}
          expect: '"header"|already exists'
        - name: before-backend-is-lost
          each: [put, attach]
        - name: replay-wal-into-missing-database-file
          start: scratch
          without: [member/snap/db]
          flags:
            - --snapshot-count=1000
            - --max-learners=2
            - --max-request-bytes=1000000
            - --quota-backend-bytes=-1
            - --auto-compaction-mode=revision
            - --auto-compaction-retention=1
        - name: after-replay
          each: [time-to-live]
          expect: '"<attached>"'
        - name: exceed-max-request-bytes
          post: kv/put
          body: {key: <large>, value: $LARGE}
          error: 'request is too large'
        - name: await-automatic-compaction
          post: kv/range
          body: {key: <private>, revision: 1}
          after-seconds: 301
          expect: 'has been compacted'
        - name: add-first-learner
          post: cluster/member/add
          body: {peerURLs: ["unix://absent:1"], isLearner: true}
          expect: '"isLearner":true|Peer URLs already exists'
        - name: add-second-learner
          post: cluster/member/add
          body: {peerURLs: ["unix://absent:2"], isLearner: true}
          expect: '"isLearner":true|Peer URLs already exists'
        - name: invert-feature-gates
          start: scratch
          flags: [--max-learners=2, "--feature-gates=AllAlpha=true,AllBeta=false"]
        - name: with-inverted-feature-gates
          each: [renew, time-to-live]
          expect: '"TTL":"\d{4,}"'
        - name: without-shared-buffer
          each: [put-txn, range-txn, revoke]
          expect: '"header"|lease not found'
        - name: validate-max-learners-at-start
          start: scratch
          refused: true
    - name: put-after-limits
      post: kv/put
      body: {key: <key>}

- name: repair
  not-with: [wal-dir, auto-compaction-retention]
  since-minor: 6
  tasks:
    - partitioned:
        - name: bootstrap-before-repair
          start: alone
          flags:
            - --snapshot-count=1000
            - --strict-reconfig-check=false
        - name: put-before-repair
          post: kv/put
          body: {key: <kept>, value: <one>}
        - name: lose-quorum-to-absent-voter
          post: cluster/member/add
          body: {peerURLs: ["unix://absent:1"]}
        - name: put-uncommitted-entry
          post: kv/put
          body: {key: <kept>, value: <two>}
          expect: '"code":\d'
        - name: without-strict-reconfig-check
          each: [add-member, remove-member]
          headers: {Grpc-Timeout: 100m}
          expect: 'timed out|no leader|(?i:deadline ?exceeded)|dropped|cancel'
        - name: force-new-cluster-from-committed-entries
          start: scratch
          flags: [--force-new-cluster]
        - name: after-regaining-quorum
          each: [put]
        - name: repair-torn-entry-with-missing-sector
          start: scratch
          tail: holed
        - name: after-missing-sector
          each: [put]
        - name: decode-record-of-zeros
          start: scratch
          tail: blank
        - name: after-record-of-zeros
          each: [put]
        - name: decode-record-beyond-end-of-file
          start: scratch
          tail: truncated
        - name: read-after-repairs
          post: kv/range
          body: {key: <kept>}
          expect: '"<one>"'
        - name: decode-garbled-record
          start: scratch
          tail: garbled
          refused: true
    - name: after-repair
      each: [range]

# etcd commits, restores and defragments in batches of 10,000 records.
- name: bulk
  not-with: [max-txn-ops, max-request-bytes, quota-backend-bytes, auto-compaction-retention]
  tasks:
    - name: put-bulk
      post: kv/txn
      body: bulk
      times: 3
      expect: '"revision":"(\d+)"'
      save: REVISION
    - name: overwrite-keys-that-restore-evicts
      post: kv/txn
      body: bulk
    - name: defragment-bulk
      post: maintenance/defragment
      expect: '^\{(}|"header")'
    - restart
    - name: compare-bulk
      post: kv/txn
      body: {compare: [{key: <bulk1>, range_end: <bulk2>, target: VERSION, result: GREATER, version: 1}]}
      expect: '"succeeded":true'
    - name: count-bulk
      post: kv/range
      body: {key: <bulk>, range_end: <bull>, revision: $REVISION, count_only: true}
      expect: '"count":"10800"'

- name: auth
  not-with: [auth-token]
  since-minor: 7
  tasks:
    - name: add-root
      post: auth/user/add
      body: {name: root, password: first}
      expect: '"header"|already exists'
    - name: make-root
      post: auth/user/grant
      body: {user: root, role: root}
    - name: add-reader
      post: auth/user/add
      body: {name: reader, password: first}
      expect: '"header"|already exists'
    - name: change-password
      post: auth/user/changepw
      body: {name: reader, password: second}
    - name: add-reading-role
      post: auth/role/add
      body: {name: reading}
      expect: '"header"|already exists'
    - name: permit-reading
      post: auth/role/grant
      body: {name: reading, perm: {permType: READ, key: <public>}}
    - name: make-reader
      post: auth/user/grant
      body: {user: reader, role: reading}
    - name: grant-private-lease
      post: lease/grant
      body: {ID: 11, TTL: 9999}
      expect: '"header"|already exists'
    - name: put-private
      post: kv/put
      body: {key: <private>, lease: 11}
    - name: enable-auth
      post: auth/enable
      expect: '"header"|user name is empty'
    - restart
    - name: anonymously
      each: [range, serializable-txn, put, delete, grant, renew, revoke, time-to-live, list-leases, list-members, remove-member]
      error: 'user name is empty'
    - name: with-invalid-token
      each: [range, range-txn, put, grant, renew, revoke, time-to-live, list-leases, list-members, remove-member]
      token: invalid.1
      error: 'invalid auth token'
    - name: use-old-password
      post: auth/authenticate
      body: {name: reader, password: first}
      error: 'authentication failed'
    - name: authenticate-reader
      post: auth/authenticate
      body: {name: reader, password: second}
      expect: '"token":"([\w.-]+)"'
      save: READER
    - name: authenticate-root
      post: auth/authenticate
      body: {name: root, password: first}
      expect: '"token":"([\w.-]+)"'
      save: ROOT
    - name: read-public
      post: kv/range
      body: {key: <public>}
      token: $READER
    - name: stream-range-without-permission
      stream: {key: <a>, range_end: <z>}
      token: $READER
      expect: 'permission denied'
    - name: time-to-live-as-reader
      post: lease/timetolive
      body: {ID: 11}
      token: $READER
      expect: '"grantedTTL"'
    - name: require-auth-info-for-time-to-live
      post: lease/timetolive
      body: {ID: 11}
      error: 'user name is empty'
    - name: checked-as-admin
      each: [renew, time-to-live]
      token: $ROOT
    - name: without-permission
      each: [range, serializable-range, comparison, range-txn, delete-txn, else-txn, nested-txn, renew, revoke,
        time-to-live, list-leases]
      token: $READER
      error: 'permission denied'
    - name: without-admin-permission
      each: [add-member, update-member, promote-member, remove-member, list-users, get-user, add-user, delete-user,
        change-password, grant-role, revoke-role, list-roles, get-role, add-role, delete-role, grant-permission,
        revoke-permission, disable-auth]
      token: $READER
      error: 'permission denied'
    - name: put-as-reader
      post: kv/put
      body: {key: <public>}
      token: $READER
      error: 'permission denied'
    - name: put-in-transaction-as-reader
      post: kv/txn
      body: {success: [request_put: {key: <public>}]}
      token: $READER
      error: 'permission denied'
    - name: delete-as-reader
      post: kv/deleterange
      body: {key: <public>}
      token: $READER
      error: 'permission denied'
    - name: keep-private-alive-at-leader
      at: leader
      post: lease/keepalive
      body: {ID: 11}
      token: $READER
      error: 'permission denied'
    - name: permit-private
      post: auth/role/grant
      body: {name: reading, perm: {permType: READWRITE, key: <private>}}
      token: $ROOT
    - name: list-permitted-keys
      post: lease/timetolive
      body: {ID: 11, keys: true}
      token: $READER
      expect: '"<private>"'
    - name: keep-permitted-alive
      post: lease/keepalive
      body: {ID: 11}
      token: $READER
      expect: '"TTL":"9999"'
    - name: with-permitted-keys
      each: [list-leases]
      token: $READER
      expect: '"ID":"11"'
    - name: list-leases-as-root
      post: lease/leases
      token: $ROOT
      expect: '"ID":"11"'
    - name: revoke-permitted
      post: lease/revoke
      body: {ID: 11}
      token: $READER
      expect: '"header"|lease not found'
    - name: checked-for-missing-lease
      each: [renew, time-to-live]
      token: $READER
    - name: auth-status
      post: auth/status
      token: $ROOT
      expect: '"enabled":true'
    - name: list-users
      post: auth/user/list
      token: $ROOT
      expect: '"reader","root"'
    - name: as-root
      each: [list-roles, list-members, status, list-alarms]
      token: $ROOT
    - name: over-http-with-token
      each: [promote-member]
      token: $ROOT
      error: 'member not found'
    - name: over-http-with-token-of-grpc-client
      each: [promote-member]
      headers: {Grpc-Metadata-token: $ROOT}
      error: 'member not found'
    - name: with-unknown-name
      each: [delete-user, grant-role, revoke-role, get-role, delete-role, grant-permission, revoke-permission]
      token: $ROOT
      error: 'name not found'
    - name: get-reader
      post: auth/user/get
      body: {name: reader}
      token: $ROOT
      expect: '"roles":\["reading"]'
    - name: get-reading-role
      post: auth/role/get
      body: {role: reading}
      token: $ROOT
      expect: '"<public>"'
    - name: forbid-private
      post: auth/role/revoke
      body: {role: reading, key: <private>}
      token: $ROOT
      expect: '"header"|not granted'
    - name: read-forbidden
      post: kv/range
      body: {key: <private>}
      token: $READER
      error: 'permission denied'
    - name: revoke-reading-role
      post: auth/user/revoke
      body: {name: reader, role: reading}
      token: $ROOT
      expect: '"header"|not granted'
    - name: read-without-role
      post: kv/range
      body: {key: <public>}
      token: $READER
      error: 'permission denied'
    - name: delete-reader
      post: auth/user/delete
      body: {name: reader}
      token: $ROOT
      expect: '"header"|not found'
    - name: disable-auth
      post: auth/disable
      token: $ROOT
    - name: put-after-auth
      post: kv/put
      body: {key: <key>}

# The only member of a new cluster gains and loses peers that never start.
- name: peers
  not-with: [wal-dir, max-learners]
  since-minor: 6
  tasks:
    - name: report-cluster-id
      post: cluster/member/list
      expect: '"cluster_id":"(\d+)"'
      save: HOME
    - partitioned:
        - name: bootstrap-cluster-from-urls-map
          start: alone
          flags:
            - --strict-reconfig-check=true
            - --enable-pprof
        - name: generate-id-of-other-cluster
          post: kv/put
          body: {key: <key>}
          expect: '"cluster_id":"(?!$HOME")(\d+)"'
          save: CLUSTER
        - name: compute-member-id
          post: cluster/member/list
          expect: '"ID":"(\d+)","name":"alone"'
          save: LONE
        - name: add-peer
          post: cluster/member/add
          body: {peerURLs: ["unix://absent:1"], isLearner: true}
          expect: '"isLearner":true|Peer URLs already exists'
        - name: list-added-peer
          post: cluster/member/list
          expect: '"ID":"(\d+)"[^}]*"isLearner":true'
          save: MOVED
        - name: update-peer
          post: cluster/member/update
          body: {ID: $MOVED, peerURLs: ["unix://bystander:1"]}
        - name: post-pipeline-to-updated-url
          heard: bystander
          expect: '\b$MOVED\b'
        - name: serve-stream-for-other-member
          peer: GET /raft/stream/message/$HEXMOVED
          headers: {X-Server-Version: $CURRENT.0, X-Etcd-Cluster-ID: $HEXCLUSTER, X-Raft-To: 1}
          expect: '^HTTP/1.. 412'
        - name: remove-peer
          post: cluster/member/remove
          body: {ID: $MOVED}
          expect: '"members"|member not found'
        - name: stop-peer-pipeline-and-stream-writers
          get: '/debug/pprof/goroutine?debug=1'
          expect: '(?s)^goroutine profile(?!.*rafthttp\.\S*(?i:peer|pipeline|stream))'
        - name: add-remote-from-request
          peer: POST /raft
          headers:
            X-Server-Version: $CURRENT.0
            X-Etcd-Cluster-ID: $HEXCLUSTER
            X-Server-From: 1
            X-Raft-To: $HEXLONE
            X-PeerURLs: "unix://bystander:1"
          body: heartbeat
          expect: '^HTTP/1.. 204'
        - name: process-message-for-other-member
          since-minor: 7
          peer: POST /raft
          headers: {X-Server-Version: $CURRENT.0, X-Etcd-Cluster-ID: $HEXCLUSTER, X-Server-From: 1, X-Raft-To: 3}
          body: heartbeat
          expect: '^HTTP/1.. [45]\d\d'
        - name: process-message-from-removed-member
          since-minor: 7
          peer: POST /raft
          headers:
            X-Server-Version: $CURRENT.0
            X-Etcd-Cluster-ID: $HEXCLUSTER
            X-Server-From: $HEXMOVED
            X-Raft-To: $HEXLONE
          body: heartbeat
          expect: '^HTTP/1.. [45]\d\d'
          once: true
        - name: send-to-remote
          heard: bystander
          expect: '\b1\b'
        - name: add-remote-from-stream
          since-minor: 7
          peer: GET /raft/stream/message/2
          headers:
            X-Server-Version: $CURRENT.0
            X-Etcd-Cluster-ID: $HEXCLUSTER
            X-PeerURLs: "unix://bystander:1"
          expect: '^HTTP/1.. 404'
        - name: send-without-peer-urls
          since-minor: 7
          peer: POST /raft
          headers: {X-Server-Version: $CURRENT.0, X-Etcd-Cluster-ID: $HEXCLUSTER, X-Server-From: 2, X-Raft-To: $HEXLONE}
          body: heartbeat
          expect: '^HTTP/1.. 204'
        - name: send-to-remote-of-stream
          since-minor: 7
          heard: bystander
          expect: '\b2\b'
        # A member dials no stream to an unknown sender, so only its responses can lead it to the last URL.
        - name: add-remote-behind-barriers
          peer: POST /raft
          headers:
            X-Server-Version: $CURRENT.0
            X-Etcd-Cluster-ID: $HEXCLUSTER
            X-Server-From: 4
            X-Raft-To: $HEXLONE
            X-PeerURLs: "unix://absent:1,unix://barrier:1,unix://barrier:2,unix://barrier:3,unix://barrier:4,unix://bystander:1"
          body: heartbeat
          times: 40
          expect: '^HTTP/1.. 204'
        - name: post-to-next-url-after-http-error
          heard: bystander
          expect: '\b4\b'
        - name: grant-before-quorum-is-lost
          post: lease/grant
          body: {ID: 31, TTL: 100}
          expect: '"header"|already exists'
        - name: add-voting-member-at-former-url
          post: cluster/member/add
          body: {peerURLs: ["unix://absent:1"]}
          after-seconds: 1
          expect: '"member":\{"ID":"(\d+)"'
          save: UNSTARTED
        - name: refuse-to-add-voting-member
          post: cluster/member/add
          body: {peerURLs: ["unix://absent:2"]}
          error: 'not enough started members'
        - name: refuse-to-remove-started-voting-member
          post: cluster/member/remove
          body: {ID: $LONE}
          error: 'not enough started members'
        - name: renew-expired-lease-until-demoted
          post: lease/keepalive
          body: {ID: 31}
          after-seconds: 110
          expect: '"code":\d'
          once: true
        - name: propose-to-remove-unstarted-voting-member
          post: cluster/member/remove
          headers: {Grpc-Timeout: 100m}
          body: {ID: $UNSTARTED}
          expect: 'timed out|no leader|(?i:deadline ?exceeded)|dropped|cancel'
        - restart
    - name: put-after-peers
      post: kv/put
      body: {key: <key>}

# The only member of a new cluster leads bystanders, which decide when it commits and when it is elected.
- name: followers
  not-with: [wal-dir, max-request-bytes, auto-compaction-retention]
  since-minor: 6
  tasks:
    - partitioned:
        - name: start-to-lead-bystanders
          start: alone
          flags:
            - --snapshot-count=1000
            - --strict-reconfig-check=true
            - --max-learners=3
            - --quota-backend-bytes=2000000
            - --backend-batch-limit=1
        - name: grant-before-election
          post: lease/grant
          body: {ID: 11, TTL: 9999}
          expect: '"header"|already exists'
        - name: grant-to-expire-after-election
          post: lease/grant
          body: {ID: 12, TTL: 100}
          expect: '"header"|already exists'
        - name: add-following-learner
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:1"], isLearner: true}
          bystanders: following
          expect: '"member":\{"ID":"(\d+)"'
          save: FOLLOWER
        - name: add-member-with-existing-id
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:1"], isLearner: true}
          error: 'already exist'
        - name: promote-only-learner
          post: cluster/member/promote
          body: {ID: $FOLLOWER}
          expect: '^(?!.*"isLearner").*"ID":"$FOLLOWER"'
        - name: with-promoted-bystander
          each: [put, range, delete]
        - name: refuse-to-add-member-beside-new-connection
          post: cluster/member/add
          body: {peerURLs: ["unix://absent:1"], isLearner: true}
          error: 'unhealthy cluster'
          once: true
        - name: compact-at-only-tombstone
          post: kv/compaction
          body: {revision: 3, physical: true}
          expect: '"header"|has been compacted'
        # That is the hash of a store without keys, which earlier versions have after this compaction.
        - name: hash-without-tombstone-at-compaction
          post: maintenance/hashkv
          expect: '"hash":1084519789,"compact_revision":"3"'
        - name: check-hashes-without-response-of-peer
          post: maintenance/alarm
          after-seconds: 4
          expect: '^\{("header":\{[^}]*})?}'
        - name: to-cancel-before-commit
          each: [delete, put-txn, update-member]
          bystanders: stalled
          deferred: true
        - name: parse-error-of-cancelled-proposals
          abandon: all
        - name: after-cancelled-proposals
          each: [put]
          bystanders: following
        - name: step-down-without-followers
          post: maintenance/status
          bystanders: silent
          expect: '^(?!.*"leader").*"raftTerm"'
        - name: propose-before-election
          post: kv/put
          body: {key: <late>}
          after-seconds: 110
          deferred: true
        - name: lead-without-first-commit
          post: maintenance/status
          bystanders: stalled
          expect: '"leader":"\d+"'
        - name: before-lessor-is-promoted
          each: [renew, time-to-live]
          deferred: true
        - name: time-to-live-beyond-expiry-of-previous-term
          post: lease/timetolive
          body: {ID: 12}
          deferred: true
        - name: time-out-uncommitted-proposal
          collect: propose-before-election
          after-seconds: 20
          error: '"code":\d'
        - name: withhold-renewal-of-demoted-lease
          collect: renew-before-lessor-is-promoted
          expect: '"TTL":"9999"|"code":\d'
        - name: withhold-time-to-live-of-demoted-lease
          collect: time-to-live-before-lessor-is-promoted
          expect: '"TTL":"(9\d{3}|100\d\d)"|"code":\d'
        - name: withhold-expiry-of-previous-term
          collect: time-to-live-beyond-expiry-of-previous-term
          expect: '"TTL":"\d{1,3}"|"code":\d'
        - name: after-first-commit
          each: [put]
          bystanders: following
        - name: after-lessor-is-promoted
          each: [renew]
          expect: '"TTL":"9999"'
        - name: expire-lease-of-promoted-lessor
          post: lease/leases
          after-seconds: 110
          expect: '^(?!.*"ID":"12").*"ID":"11"'
        - name: remove-voter-with-old-active-connection
          post: cluster/member/remove
          body: {ID: $FOLLOWER}
          expect: '"members":\[\{[^}]*}]|member not found'
        - name: remove-removed-member
          post: cluster/member/remove
          body: {ID: $FOLLOWER}
          error: 'member not found'
        - name: add-second-bystander
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:2"], isLearner: true}
          expect: '"member":\{"ID":"(\d+)"'
          save: SECOND
        - name: add-third-bystander
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:3"], isLearner: true}
          expect: '"member":\{"ID":"(\d+)"'
          save: THIRD
        - name: add-fourth-bystander
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:4"], isLearner: true}
          expect: '"member":\{"ID":"(\d+)"'
          save: FOURTH
        # The member and a learner that it promotes count as started. They are a quorum of three, but not of four.
        - name: promote-second-voting-member
          post: cluster/member/promote
          body: {ID: $SECOND}
        - name: promote-third-voting-member
          post: cluster/member/promote
          body: {ID: $THIRD}
        - name: refuse-to-promote-fourth-voting-member
          post: cluster/member/promote
          body: {ID: $FOURTH}
          error: 'not enough started members'
        # All these requests are within the quota when they arrive, but only the first one when it is applied.
        - name: fill-quota
          post: kv/put
          body: {key: <large>, value: $LARGE}
          bystanders: stalled
          deferred: true
        - name: overfill-quota
          post: kv/put
          body: {key: <large>, value: $LARGE}
          deferred: true
        - name: queued-behind-quota
          each: [put-txn, grant, delete-txn]
          deferred: true
        - name: apply-put-within-quota
          collect: fill-quota
          bystanders: following
        - name: apply-put-beyond-quota
          collect: overfill-quota
          error: 'space exceeded'
        - name: apply-txn-beyond-quota
          collect: put-txn-queued-behind-quota
          error: 'space exceeded'
        - name: apply-grant-beyond-quota
          collect: grant-queued-behind-quota
          error: 'space exceeded'
        - name: apply-txn-without-cost
          collect: delete-txn-queued-behind-quota
        - name: force-new-cluster-after-removal-beside-learner
          start: scratch
          flags: [--force-new-cluster, --max-learners=3]
        - name: after-leaving-bystanders
          each: [list-members]
          bystanders: silent
          expect: '"members":\[\{[^}]*}]'
        - restart
    - name: after-followers
      each: [put]

# A member of 3.7 rejects proposals once it has over 5,000 committed entries to apply. With PriorityRequest, it accepts
# revocations up to 10,000.
- name: backlog
  not-with: [wal-dir, max-learners]
  since-minor: 7
  before-minor: 8
  tasks:
    - partitioned:
        - name: start-with-priority-requests
          start: alone
          flags: [--snapshot-count=100000, "--feature-gates=PriorityRequest=true,FastLeaseKeepAlive=true"]
        - name: before-backlog
          each: [identify-cluster, identify-member, add-bystander]
        - name: grant-before-backlog
          post: lease/grant
          body: {ID: 12, TTL: 9999}
        - parked: "apply.uberApplier.Apply:call"
          tasks:
            # A follower could have acknowledged this grant, so the leader must not deny that the lease exists.
            - name: commit-grant-without-applying
              post: lease/grant
              body: {ID: 11, TTL: 9999}
              deferred: true
            - name: of-unapplied-lease
              each: [renew, time-to-live]
              expect: '"code":\d'
              once: true
            - name: tolerable-backlog
              each: [send]
              body: batch $CURRENT.0
              bystanders: silent
              times: 4
            - name: behind-backlog
              each: [promote-bystander]
              expect: '"code":\d'
              once: true
            - name: renew-applied-lease-beside-backlog
              post: lease/keepalive
              body: {ID: 12}
              expect: '"TTL":"9999"'
              once: true
            - name: within-request-limit
              each: [put]
              deferred: true
            - name: long-backlog
              each: [send]
              body: batch $CURRENT.0
            - name: beyond-request-limit
              each: [put, grant]
              error: 'too many requests'
              once: true
            - name: with-priority
              each: [revoke]
              deferred: true
            - name: longest-backlog
              each: [send]
              body: batch $CURRENT.0
              times: 5
            - name: beyond-priority-limit
              each: [revoke]
              error: 'too many requests'
              once: true
            - name: apply-put-behind-backlog
              collect: put-within-request-limit
              unparks: true
            - name: apply-priority-request
              collect: revoke-with-priority
            - name: with-applied-backlog
              each: [put]
        - name: start-without-fast-keep-alive
          start: alone
          flags: [--feature-gates=FastLeaseKeepAlive=false]
        - name: without-fast-keep-alive
          each: [identify-cluster, identify-member, add-bystander]
        - name: grant-before-unapplied-revocation
          post: lease/grant
          body: {ID: 11, TTL: 9999}
          bystanders: silent
          expect: '"header"|already exists'
        - parked: "apply.uberApplier.Apply:call"
          tasks:
            - name: without-applying
              each: [revoke]
              deferred: true
            - name: behind-unapplied-revocation
              each: [renew]
              expect: '"code":\d'
              once: true
            - name: unapplied-downgrade
              each: [send]
              body: downgrade $PREVIOUS.0
            - name: query-unapplied-downgrade
              peer: GET /downgrade/enabled
              deferred: true
            - name: time-out-linearizable-read-behind-backlog
              collect: query-unapplied-downgrade
              after-seconds: 20
              expect: '^(?!false)'
              once: true
        - restart
    - name: after-backlog
      each: [put]

# A leader whose WAL blocks cannot step down, although its peers may have elected another.
- name: stale-leader
  not-with: [wal-dir, max-learners]
  since-minor: 7
  tasks:
    - partitioned:
        - name: start-to-lose-leadership
          start: alone
          flags: [--snapshot-count=1000, --feature-gates=LeaseCheckpoint=true]
        - name: before-wal-blocks
          each: [identify-cluster, identify-member, add-bystander, promote-bystander]
        - name: add-learner-to-promote-without-commit
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:2"], isLearner: true}
          after-seconds: 6
          expect: '"member":\{"ID":"(\d+)"'
          save: LEARNER
        - name: replicate-to-learner-before-promotion
          heard: bystander
          expect: '\b$LEARNER\b'
        - name: grant-before-wal-blocks
          post: lease/grant
          body: {ID: 11, TTL: 9999}
        - name: grant-to-expire-at-stale-leader
          post: lease/grant
          body: {ID: 12, TTL: 250}
        - name: promote-without-commit
          peer: POST /members/promote/$LEARNER
          body: none
          bystanders: stalled
          deferred: true
        - name: cancel-uncommitted-promotion
          abandon: output
        - name: fail-cancelled-conf-change
          collect: promote-without-commit
          expect: '^(?!null|\[)'
          once: true
        - name: enable-downgrade-without-commit
          post: maintenance/downgrade
          body: {action: ENABLE, version: $PREVIOUS}
          bystanders: stalled
          expect: '"code":\d'
          once: true
        - parked: "wal.WAL.Save:Lock"
          tasks:
            - name: into-blocked-wal
              each: [put]
              bystanders: silent
              deferred: true
            - name: without-ensured-leadership
              each: [renew]
              after-seconds: 10
              expect: '"code":\d'
              once: true
            - name: heartbeat-of-successor
              each: [send]
              body: takeover 1000
            - name: at-stale-leader
              each: [renew]
              expect: '"code":\d'
              once: true
            # Its successor may have renewed these leases.
            - name: while-expiry-and-checkpoint-are-due
              each: [serializable-range]
              after-seconds: 310
            - name: forward-no-revocation-or-checkpoint
              heard: lease-proposals
              expect: '^0$'
              unparks: true
        - name: heartbeat-of-reelected-successor
          each: [send]
          body: takeover 2000
        - name: until-server-stops
          each: [range, put, renew, update-member]
          deferred: true
        # The responses get out before the process exits.
        - parked: "lease.lessor.Stop:close"
          tasks:
            - name: heartbeat-of-excluding-peer
              each: [send]
              body: heartbeat
              bystanders: excluding
              exits: true
        - name: fail-read-of-stopping-server
          collect: range-until-server-stops
          bystanders: silent
          expect: '^(?!nothing yet|.*"header")'
        - name: fail-put-of-stopping-server
          collect: put-until-server-stops
          expect: '^(?!nothing yet|.*"header")'
        - name: fail-renewal-of-stopping-server
          collect: renew-until-server-stops
          expect: '^(?!nothing yet|.*"header")'
        - name: fail-conf-change-of-stopping-server
          collect: update-member-until-server-stops
          expect: '^(?!nothing yet|.*"header")'
    - name: after-stale-leader
      each: [put]

# Writes overtake a read. They are deferred, because a member may also make them wait for it.
- name: slow-reads
  not-with: [wal-dir, auth-token, auto-compaction-retention]
  since-minor: 7
  tasks:
    - partitioned:
        - name: start-for-slow-reads
          start: alone
          flags: [--snapshot-count=1000, --auth-token-ttl=100, --corrupt-check-time=10s]
        - name: before-slow-reads
          each: [range]
        - name: put-keys-of-two-chunks
          post: kv/put
          body: {key: $KEY}
          times: 12
        - parked: "v3rpc.headerFillingRangeStream.Send:call"
          tasks:
            - name: begin-range-stream
              stream: {key: <key>, range_end: <kez>}
              deferred: true
            - name: put-between-chunks
              post: kv/txn
              body: {success: [request_put: {key: <key0000>}, request_put: {key: <key0013>}]}
              deferred: true
            - name: range-stream-of-one-revision
              collect: begin-range-stream
              expect: '^key0001 .* count=12 revision=13 |^key0000 .* count=14 revision=14 '
              unparks: true
        - name: add-root-for-slow-reads
          post: auth/user/add
          body: {name: root, password: first}
        - parked: "etcdserver.EtcdServer.rangeStream:Count"
          tasks:
            - name: begin-limited-range-stream
              stream: {key: <key>, range_end: <kez>, limit: 2, revision: 12}
              deferred: true
            - name: compact-before-count
              post: kv/compaction
              body: {revision: 13}
              deferred: true
            - name: range-stream-of-compacted-count
              collect: begin-limited-range-stream
              expect: 'has been compacted|^key0001 key0002 more=true count=11 '
              unparks: true
        # The periodic check hashes the store before and after its linearizable read.
        - parked: "read.Read.LinearizableReadNotify:RLock"
          tasks:
            - name: put-during-periodic-check
              post: kv/put
              body: {key: <key0013>}
              after-seconds: 10
              deferred: true
        - name: after-overtaken-periodic-check
          each: [list-alarms]
        - parked: "read.Read.LinearizableReadNotify:RLock"
          tasks:
            - name: compact-during-periodic-check
              post: kv/compaction
              body: {revision: 15}
              after-seconds: 10
              deferred: true
        - name: after-overtaken-periodic-checks
          each: [list-alarms]
          expect: '^\{("header":\{[^}]*})?}'
          once: true
        - name: put-key-to-commit
          post: kv/put
          body: {key: <r1>, value: <old>}
        - name: commit-key-of-slow-range
          post: maintenance/hash
        - name: put-key-to-buffer
          post: kv/put
          body: {key: <r2>, value: <old>}
          expect: '"revision":"(\d+)"'
          save: BUFFERED
        - parked: "txn.Range:executeRange"
          tasks:
            - name: begin-range-of-database-and-buffer
              post: kv/range
              body: {key: <r>, range_end: <s>, revision: $BUFFERED}
              deferred: true
            - name: delete-keys-of-open-read-tx
              post: kv/deleterange
              body: {key: <r>, range_end: <s>}
              deferred: true
            - name: commit-beside-open-read-tx
              post: maintenance/hash
              deferred: true
            - name: reuse-buffer-of-open-read-tx
              post: kv/put
              body: {key: <r3>}
              deferred: true
            - name: defrag-beside-open-read-tx
              post: maintenance/defragment
              deferred: true
            - name: range-of-open-read-tx
              collect: begin-range-of-database-and-buffer
              expect: '"<r1>"[^}]*"<old>".*"<r2>"[^}]*"<old>"}],"count":"2"'
              unparks: true
            - name: defrag-after-read-tx-ends
              collect: defrag-beside-open-read-tx
              expect: '^\{(}|"header")'
        # A stream buffers 128 responses. The store keeps the events of a watcher beyond those until it is cancelled.
        - parked: "v3rpc.serverWatchStream.sendLoop:select"
          tasks:
            - name: watch-without-receiving
              watch: [create_request: {key: <private>}]
              deferred: true
            - name: beside-blocked-watcher
              each: [put]
              times: 135
            - name: cancel-blocked-watcher
              abandon: all
        - name: cancel-watcher-if-site-is-missing
          abandon: all
        - name: after-blocked-watcher
          each: [delete]
        - name: sync-watcher-after-blocked-one
          watch: [create_request: {key: <r2>, start_revision: $BUFFERED}]
          expect: '"<old>"'
        - name: release-blocked-watcher
          get: /metrics
          expect: '(?s)^(?!.*\netcd_debugging_mvcc_(slow_)?watcher_total [^0]).*etcd_server_has_leader 1'
        - name: add-slow-reader
          post: auth/user/add
          body: {name: other, password: first}
        - name: make-root-for-slow-reads
          post: auth/user/grant
          body: {user: root, role: root}
        - name: of-slow-reader
          each: [add-role, grant-role, grant-permission]
        - name: grant-for-slow-reader
          post: lease/grant
          body: {ID: 11, TTL: 20}
        - name: enable-auth-for-slow-reads
          post: auth/enable
        - name: authenticate-slow-reader
          post: auth/authenticate
          body: {name: other, password: first}
          expect: '"token":"([\w.-]+)"'
          save: READER
        - name: authenticate-despite-invalid-token
          post: auth/authenticate
          body: {name: root, password: first}
          token: invalid.1
          expect: '"token":"([\w.-]+)"'
          save: ROOT
        - parked: "etcdserver.EtcdServer.Range:Range"
          tasks:
            - name: with-outdated-permission
              each: [range]
              token: $READER
              deferred: true
            - name: during-range
              each: [revoke-permission, put]
              token: $ROOT
              deferred: true
            - name: withhold-key-written-after-revocation
              collect: range-with-outdated-permission
              expect: '^(?!.*"kvs").*"header"|"code":(3|7)\b'
              unparks: true
        - parked: "etcdserver.EtcdServer.LeaseTimeToLive:leaseTimeToLive"
          tasks:
            - name: with-outdated-role
              each: [time-to-live]
              token: $READER
              deferred: true
            - name: during-time-to-live
              each: [revoke-role, attach]
              token: $ROOT
              deferred: true
            - name: withhold-key-attached-after-revocation
              collect: time-to-live-with-outdated-role
              expect: '^(?!.*"keys").*"header"|"code":(3|7)\b'
              unparks: true
        - name: expire-lease-with-auth
          post: lease/leases
          token: $ROOT
          after-seconds: 30
          expect: '^(?!.*"leases").*"header"'
        - name: with-expired-token
          each: [range]
          token: $ROOT
          after-seconds: 110
          error: 'invalid auth token'
          once: true
        - restart
    - name: after-slow-reads
      each: [put]

# A member ID depends on the peer URL and the current second, so an addition can repeat one. Without snapshots, a
# restart replays all changes.
- name: reconfiguration
  not-with: [wal-dir]
  since-minor: 7
  tasks:
    - partitioned:
        - name: start-to-reconfigure
          start: alone
          flags: [--snapshot-count=1000, --max-learners=3]
        - name: to-reconfigure
          each: [identify-cluster, identify-member, add-bystander]
        - name: name-of-bystander
          each: [send]
          body: publication first
        - name: move-published-bystander
          post: cluster/member/update
          body: {ID: $PEER, peerURLs: ["unix://bystander:2"]}
          expect: '"name":"first","peerURLs":\["unix://bystander:2"],"isLearner":true'
        - name: report-applied-conf-change
          post: maintenance/status
          expect: '"raftIndex":("\d+").*"raftAppliedIndex":\1'
        # Raft drops a change until it learns that the previous one is applied, so the response must wait for that.
        - parked: "wal.WAL.saveState:encode"
          tasks:
            - name: configure-back-to-back
              post: cluster/member/update
              body: {ID: $PEER, peerURLs: ["unix://bystander:2"]}
              times: 2
              deferred: true
            - name: configure-after-raft-advances
              collect: configure-back-to-back
              unparks: true
        - name: validate-id-of-moved-member
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:1"], isLearner: true}
          expect: 'already exist|"member":\{"ID":"(?!$PEER")'
          once: true
        - name: after-move
          each: [remove-bystander]
        - name: validate-id-of-removed-member
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:1"], isLearner: true}
          expect: 'member not found|already exist|"member":\{"ID":"(?!$PEER")'
          once: true
        - name: replay-attributes-of-removed-member
          start: scratch
          flags: [--snapshot-count=1000, --max-learners=3]
        - name: after-replayed-removal
          each: [list-members]
          expect: '^(?!.*"$PEER").*"raft_term":"([3-9]|\d\d+)".*"members"'
        - name: start-to-complete-downgrade
          start: alone
          flags: [--snapshot-count=1000, --max-learners=2, --strict-reconfig-check=true, --downgrade-check-time=5s]
        - name: before-downgrade-completes
          each: [identify-cluster, identify-member]
        - name: add-learner-that-reports-no-version
          post: cluster/member/add
          body: {peerURLs: ["unix://absent:1"], isLearner: true}
          expect: '"member":\{"ID":"(\d+)"'
          save: PEER
        # A member finds this state when it has replaced a later version.
        - name: downgrade-to-running-version
          each: [send]
          body: downgrade $CURRENT.0
        - name: monitor-downgrade-of-unreachable-member
          peer: GET /downgrade/enabled
          after-seconds: 10
          expect: '\btrue$'
        - name: that-delays-downgrade
          each: [remove-bystander]
        - name: monitor-downgrade-until-complete
          peer: GET /downgrade/enabled
          after-seconds: 10
          expect: '\bfalse$'
        - name: add-learner-beside-future-voter
          post: cluster/member/add
          body: {peerURLs: ["unix://absent:1"], isLearner: true}
          expect: '"member":\{"ID":"(\d+)"'
          save: LEARNER
        - name: that-never-starts
          each: [add-bystander, promote-bystander]
        - name: remove-learner-without-started-quorum
          post: cluster/member/remove
          body: {ID: $LEARNER}
        # The kill loses the commit index of this put, so the member cannot replay it without its peer.
        - name: to-replay-before-serving
          each: [put]
        - name: kill-before-commit-index-is-written
          start: scratch
          flags: [--auth-token=invalid]
          refused: true
        - name: while-peer-falls-silent
          heard: bystander
          bystanders: silent
          expect: '\b$PEER\b'
        - name: start-without-quorum-to-publish
          start: scratch
        - name: before-replay
          each: [serializable-range]
          deferred: true
        - name: serve-no-state-before-replay
          collect: serializable-range-before-replay
          after-seconds: 20
          expect: '"kvs"|^(?!.*"header")'
          once: true
        - restart
    - name: after-reconfiguration
      each: [put]

- name: forwarding
  not-with: [max-learners]
  since-minor: 7
  tasks:
    - name: grant-before-forwarding-fails
      post: lease/grant
      body: {ID: 11, TTL: 9999}
      expect: '"header"|already exists'
    - name: after-http-errors
      each: [renew, time-to-live]
      forwarding: rejected
      expect: '"TTL":"\d{4,}"'
    - name: after-http-errors
      each: [promote-member]
      forwarding: rejected
      error: 'member not found'
    - name: after-truncated-response
      each: [promote-member]
      forwarding: truncated
      error: 'member not found'
    - name: cancelled-while-forwarded
      each: [renew, time-to-live, promote-member]
      forwarding: ignored
      headers: {Grpc-Timeout: 100m}
      expect: 'timed out|(?i:deadline ?exceeded)|cancel'
    - name: without-response-of-leader
      each: [renew, time-to-live, promote-member]
      forwarding: ignored
      expect: 'timed out|deadline exceeded'
    - name: to-cancel-while-forwarded
      each: [renew, time-to-live, promote-member]
      forwarding: ignored
      deferred: true
    - name: cancel-forwarded-requests
      abandon: all
    - name: to-promote-over-http
      at: leader
      each: [add-bystander]
    - name: while-bystander-catches-up
      at: leader
      each: [status, range, put]
      after-seconds: 1
    # The trace lacks the messages of a bystander, so it must be silent as a voter.
    - name: over-http
      each: [promote-bystander]
      bystanders: silent
      expect: '"ID":"$PEER","peerURLs":\["[^"]+"]}'
    - name: after-forwarded-promotion
      each: [remove-bystander]
      expect: '"members"|member not found'
    - name: after-failed-forwarding
      each: [revoke]
      expect: '"header"|lease not found'

# A streamed range starts with a chunk of 10 keys. A member keeps the hashes of 10 compactions, and takes a snapshot in
# memory after every 100 entries. For the snapshot flags, 0 selects the default.
- name: ranges
  not-with: [wal-dir, auto-compaction-retention, compaction-sleep-interval]
  since-minor: 7
  tasks:
    - partitioned:
        - name: start-with-snapshots-in-memory
          start: alone
          flags: [--snapshot-count=0, --snapshot-catchup-entries=0]
        - name: of-new-member
          each: [range]
        - name: put-keys-of-several-chunks
          post: kv/put
          body: {key: $KEY}
          times: 200
        - name: range-stream-of-all-chunks
          stream: {key: <key>, range_end: <kez>}
          expect: '^key0001 (key\d+ ){198}key0200 more=false count=200 revision=201 '
        - name: range-stream-up-to-limit
          stream: {key: <key>, range_end: <kez>, limit: 25}
          expect: '^key0001 (key\d+ ){23}key0025 more=true count=200 '
        - name: range-stream-of-past-revision
          stream: {key: <key>, range_end: <kez>, limit: 10, revision: 21}
          expect: '^key0001 (key\d+ ){8}key0010 more=true count=20 revision=201 '
        - name: range-stream-of-count
          stream: {key: <key>, range_end: <kez>, count_only: true}
          expect: '^more=false count=200 revision=201 '
        - name: range-stream-within-first-chunk
          stream: {key: <key>, range_end: <kez>, limit: 3}
          expect: '^key0001 key0002 key0003 more=true count=200 '
        - name: range-stream-in-explicit-default-ordering
          stream: {key: <key>, range_end: <kez>, limit: 3, sort_order: ASCEND}
          expect: '^key0001 key0002 key0003 more=true count=200 '
        - name: range-stream-of-exactly-its-limit
          stream: {key: <key>, range_end: <key0031>, limit: 30}
          expect: '^key0001 (key\d+ ){28}key0030 more=false count=30 '
        - name: range-stream-of-future-revision
          stream: {key: <key>, range_end: <kez>, revision: 202}
          expect: 'future revision'
        - name: range-stream-of-future-count
          stream: {key: <key>, range_end: <kez>, revision: 202, count_only: true}
          expect: 'future revision'
        - name: sort-many-range-results
          post: kv/range
          body: {key: <key>, range_end: <kez>, sort_order: DESCEND, limit: 3}
          expect: '<key0200>.*<key0199>.*<key0198>'
        - name: store-hashes-of-many-compactions
          post: kv/compaction
          body: {revision: $N, physical: true}
          times: 12
          expect: '"header"|has been compacted'
        # A client rejects chunks that keep growing. Ten of these values exceed twice the target size.
        - name: restart-with-small-chunks
          start: scratch
          flags: [--max-request-bytes=300]
        - name: put-values-that-fill-chunks
          post: kv/put
          body: {key: $KEY, value: <01234567890123456789012345678901234567890123456789012345678901234567890123456789>}
          times: 80
        - name: range-stream-of-bounded-chunks
          stream: {key: <key>, range_end: <key0081>}
          expect: '^key0001 (key\d+ ){78}key0080 more=false count=80 .* largest=1?\d$'
        # As Base64, these digits are 228 bytes. One such value exceeds twice the next target size.
        - name: put-values-that-overfill-chunks
          post: kv/put
          body: {key: $KEY, value: $MAX$MAX$MAX$MAX$MAX$MAX$MAX$MAX$MAX$MAX$MAX$MAX$MAX$MAX$MAX$MAX}
          times: 18
        - name: restart-with-tiny-chunks
          start: scratch
          flags: [--max-request-bytes=110]
        - name: range-stream-of-single-keys
          stream: {key: <key>, range_end: <kez>, limit: 20}
          expect: '^key0001 (key\d+ ){18}key0020 more=true count=200 '
        - restart
    - name: after-ranges
      each: [put]

- name: bootstrap
  not-with: [wal-dir]
  since-minor: 7
  tasks:
    - name: join-cluster-without-members
      start: empty
      flags: [--initial-cluster-state=existing]
      peers: memberless
      refused: true
    - partitioned:
        - name: join-without-versions-of-peers
          start: empty
          flags: [--initial-cluster-state=existing]
          peers: unstarted
          refused: true
        - name: join-previous-version-without-downgrade-status
          start: empty
          flags: [--initial-cluster-state=existing]
          peers: previous
        - name: serve-members-after-joining-previous-version
          peer: GET /members
          expect: '^HTTP/1.. 200'
        - name: before-publication
          each: [serializable-range]
          deferred: true
        - name: serve-no-client-before-ready
          collect: serializable-range-before-publication
          after-seconds: 20
          expect: '^(?!.*"header")'
          once: true
        - name: join-allowed-version-range-of-downgrade
          start: empty
          flags: [--initial-cluster-state=existing]
          peers: next
        - name: serve-members-after-joining-downgrade
          peer: GET /members
          expect: '^HTTP/1.. 200'
        - name: force-new-cluster-before-own-addition
          start: scratch
          flags: [--force-new-cluster]
        - name: after-adding-itself
          each: [put]
        - name: bootstrap-member-that-peers-await
          start: empty
          peers: unstarted
        - name: report-id-of-initial-cluster
          peer: GET /members
          expect: '(?i)X-Etcd-Cluster-ID: (\w+)'
          save: INITIAL
        - name: bootstrap-member-that-peers-lack
          start: empty
          flags: [--initial-cluster-token=other]
          peers: unstarted
        - name: generate-cluster-id-from-token
          peer: GET /members
          expect: '(?i)X-Etcd-Cluster-ID: (?!$INITIAL\b)\w+'
        - name: create-wal-beside-temporary-files
          start: alone
          with:
            - member/wal.tmp/0000000000000000-0000000000000000.wal
            - member/wal/0.tmp
            - member/snap/tmp1
            - member/snap/0000000000000001.snap.db
          flags: [--snapshot-count=1]
        - name: beside-temporary-files
          each: [put]
        - name: release-orphaned-snap-dbs
          list: member/snap
          expect: '^(?!.*(tmp1|\.snap\.db)).*\bdb\b'
        - name: ignore-stray-wal-names
          start: scratch
          with: [member/wal/stray.wal, member/wal/stray, member/snap/stray.snap.db]
          flags: [--snapshot-count=1, --force-new-cluster]
        # One of these starts finds no entry after the latest snapshot.
        - name: after-forced-start
          each: [put]
        - name: force-new-cluster-at-snapshot
          start: scratch
          flags: [--snapshot-count=1, --force-new-cluster]
        - name: after-second-forced-start
          each: [put, put-txn]
        - name: force-new-cluster-at-next-snapshot
          start: scratch
          flags: [--force-new-cluster]
        - name: read-after-forced-starts
          post: kv/range
          body: {key: <private>}
          expect: '"version":"([4-9]|\d\d)"'
        - restart
    - name: after-bootstrap
      each: [put]

# Each start finds more damage than the one before.
- name: damage
  only-with: [wal-segment-bytes=2048]
  not-with: [wal-dir]
  since-minor: 7
  tasks:
    - partitioned:
        - name: bootstrap-before-damage
          start: alone
          flags: [--snapshot-count=1000, --max-wals=0]
        - name: await-storage-version
          post: maintenance/status
          expect: '"storageVersion":"$CURRENT'
        - name: fill-wal-segments
          post: kv/put
          body: {key: $KEY}
          times: 80
        - name: list-wal-segments
          list: member/wal
          expect: '3-\w+\.wal'
        - name: stop-before-damage
          start: own
        - name: validate-schema-of-later-minor-version
          start: scratch
          storage-version: "3.9"
          refused: true
        - name: plan-migration-from-later-major-version
          start: scratch
          storage-version: "4.7"
          refused: true
        - name: open-wal-with-gap-in-sequence
          start: scratch
          storage-version: $CURRENT
          without: ["member/wal/*2-*"]
          refused: true
        - name: force-new-cluster-with-wal-behind-backend
          start: scratch
          flags: [--force-new-cluster]
          without: ["member/wal/*[!01]-*"]
          refused: true
        - name: search-index-without-first-wal-segment
          start: scratch
          without: ["member/wal/*0-*"]
          refused: true
    - name: after-damage
      each: [put]

# While its follower is stalled, the revocations, checkpoints and keep-alives of a leader queue up in a known order.
- name: checkpoints
  not-with: [wal-dir, max-learners, max-txn-ops, auto-compaction-retention, LeaseCheckpointPersist=true]
  since-minor: 6
  tasks:
    - partitioned:
        - name: start-lessor-with-checkpoints
          start: alone
          flags: [--snapshot-count=1000, --feature-gates=LeaseCheckpoint=true]
        - name: grant-leases-to-checkpoint
          post: lease/grant
          body: {ID: 1$N, TTL: 1000}
          times: 3
        - name: grant-lease-with-unsorted-keys
          post: lease/grant
          body: {ID: 14, TTL: 100}
        - name: attach-unsorted-keys
          post: kv/put
          bodies: [{key: <c>, lease: 14}, {key: <b>, lease: 14}, {key: <a>, lease: 14}]
        - name: renew-soon-after-grant
          post: lease/keepalive
          body: {ID: 14}
          after-seconds: 2
          expect: '"TTL":"100"'
        - name: outlive-expiry-before-renewal
          post: lease/leases
          after-seconds: 99
          expect: '"ID":"14"'
          once: true
        - name: expire-soon-after-renewed-ttl
          post: lease/leases
          after-seconds: 4
          expect: '^(?!.*"ID":"14").*"ID":"11"'
          once: true
        # The hash depends on this order, so all members and versions must agree on it.
        - name: revoke-keys-in-sorted-order
          watch: [create_request: {key: <a>, range_end: <z>, start_revision: 5}]
          expect: '"<a>".*"<b>".*"<c>"'
        - name: as-follower-of-lessor
          each: [add-bystander, promote-bystander]
        - name: grant-to-expire-while-stalled
          post: lease/grant
          body: {ID: 15, TTL: 100}
        - name: revoke-ahead-of-checkpoint
          post: lease/revoke
          body: {ID: 12}
          bystanders: stalled
          deferred: true
        - name: renew-behind-expiry
          post: lease/keepalive
          body: {ID: 15}
          after-seconds: 210
          deferred: true
        - name: after-checkpoint-of-revoked-lease
          each: [put]
          bystanders: following
        - name: refuse-to-renew-expired-lease
          collect: renew-behind-expiry
          expect: '"ID":"15"}'
        - name: revoke-ahead-of-renewal
          post: lease/revoke
          body: {ID: 13}
          bystanders: stalled
          deferred: true
        - name: renew-behind-revocation
          post: lease/keepalive
          body: {ID: 13}
          deferred: true
        - name: after-clearing-checkpoint-of-revoked-lease
          each: [put]
          bystanders: following
        - name: renew-before-or-after-revocation
          collect: renew-behind-revocation
          expect: '"ID":"13"(,"TTL":"1000")?}'
        - name: hash-backend-before-election
          post: maintenance/hash
          expect: '"hash":(\d+)'
          save: EARLIER
        - name: to-demote-lessor
          each: [status]
          bystanders: silent
          expect: '^(?!.*"leader").*"raftTerm"'
        - name: to-promote-lessor-again
          each: [list-alarms]
          bystanders: following
        - name: ignore-term-in-hash
          post: maintenance/hash
          expect: '"hash":$EARLIER\b'
        - name: from-checkpoint-of-previous-term
          each: [time-to-live]
          expect: '"TTL":"[4-7]\d\d"'
        - name: remove-follower-of-lessor
          post: cluster/member/remove
          body: {ID: $PEER}
          after-seconds: 310
          expect: '"members":\[\{[^}]*}]|member not found'
        - name: recover-lessor-without-checkpointer
          start: scratch
          flags: [--feature-gates=LeaseCheckpoint=false]
        - name: without-checkpointed-revocations
          each: [list-leases]
          bystanders: silent
          expect: '"leases":\[\{"ID":"11"}]'
        - name: without-checkpointer
          each: [renew]
          expect: '"TTL":"1000"'
        - restart
    - name: after-checkpoints
      each: [put]

# A new leader spreads the expiry of 1,000 or more leases over several seconds, so that their revocations leave room for
# other requests.
- name: pile-up
  not-with: [wal-dir]
  since-minor: 6
  tasks:
    - partitioned:
        - name: start-for-many-leases
          start: alone
          flags: [--snapshot-count=100000, --feature-gates=LeaseCheckpoint=true]
          environment: {ETCD_VERIFY: none} # each grant would compare all leases
        - name: grant-leases-that-pile-up
          post: lease/grant
          body: {ID: $N, TTL: 1000}
          times: 1010
          expect: '"header"|already exists'
        - name: grant-leases-after-pile-up
          post: lease/grant
          body: {ID: 9999$N, TTL: 2000}
          times: 3
          expect: '"header"|already exists'
        - name: after-checkpoints-of-many-leases
          each: [put]
          after-seconds: 400
        - name: promote-lessor-with-many-leases
          start: scratch
          flags: [--snapshot-count=100000, --feature-gates=LeaseCheckpoint=true]
          environment: {ETCD_VERIFY: none}
        - name: before-spread-leases-expire
          each: [put]
        - name: expire-no-spread-lease-early
          post: lease/leases
          after-seconds: 580
          expect: '"leases":\[(?:\{"ID":"\d+"},?){1013}+]'
        - name: expire-spread-leases
          post: lease/leases
          after-seconds: 40
          expect: '"leases":\[(\{"ID":"9999\d"},?){3}]'
        - name: keep-ttl-of-leases-after-pile-up
          post: lease/timetolive
          body: {ID: 9999$N}
          times: 3
          expect: '"TTL":"9\d\d"'
        - restart
    - name: after-pile-up
      each: [put]

# Bystanders never reject a removed member, so it has to stop by itself.
- name: removal
  not-with: [wal-dir, max-learners]
  since-minor: 6
  tasks:
    - partitioned:
        - name: start-to-leave
          start: alone
          flags: [--snapshot-count=1000, --strict-reconfig-check=false]
        - name: before-leaving
          each: [list-members]
          expect: '"ID":"(\d+)","name":"alone"'
          save: LEAVING
        - name: add-successor
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:1"], isLearner: true}
          bystanders: following
          expect: '"member":\{"ID":"(\d+)"'
          save: SUCCESSOR
        - name: promote-successor
          post: cluster/member/promote
          body: {ID: $SUCCESSOR}
        - name: add-third-voter-as-learner
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:2"], isLearner: true}
          expect: '"member":\{"ID":"(\d+)"'
          save: PEER
        - name: to-third-voter
          each: [promote-bystander]
        - name: add-fourth-voter-as-learner
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:3"], isLearner: true}
          expect: '"member":\{"ID":"(\d+)"'
          save: PEER
        - name: without-strict-reconfig-check
          each: [promote-bystander]
        - name: remove-local-member
          post: cluster/member/remove
          body: {ID: $LEAVING}
          expect: '^(?!.*"ID":"$LEAVING").*"ID":"$SUCCESSOR"'
        - name: after-own-removal
          each: [serializable-range]
          bystanders: silent
          expect: '"header"|stopped|not found'
          exits: true
    - name: after-removal-runbook
      each: [put]

# A downgrade begins with a snapshot, which hides the earlier entries. Resetting the storage version afterwards makes
# the member migrate again, with entries in its WAL.
- name: migration
  not-with: [wal-dir, max-learners=0]
  since-minor: 7
  tasks:
    - partitioned:
        - name: start-to-migrate
          start: alone
          flags: [--snapshot-count=1000]
        - name: before-migration
          each: [put]
          expect: '"cluster_id":"(\d+)"'
          save: CLUSTER
        - name: before-migration
          each: [list-members]
          expect: '"ID":"(\d+)","name":"alone"'
          save: LONE
        - name: enable-downgrade-to-migrate
          post: maintenance/downgrade
          body: {action: ENABLE, version: $PREVIOUS}
          expect: '"header"|in progress|invalid downgrade target'
        - name: migrate-after-snapshot
          post: maintenance/status
          after-seconds: 5
          expect: '"storageVersion":"$PREVIOUS'
        - name: to-propose-entries
          each: [add-bystander]
        - name: compatible-entry
          each: [send]
          body: proposal $PREVIOUS.0
          bystanders: silent
        - name: of-previous-version
          each: [grant, nested-txn, add-role]
          expect: '"header"|already exists'
        - name: compare-with-enumerations
          post: kv/txn
          body:
            compare: [{key: <key>, target: LEASE, result: NOT_EQUAL, lease: 1}]
            success: [request_put: {key: <key>}]
        - name: disarm-with-enumerations
          post: maintenance/alarm
          body: {action: DEACTIVATE, alarm: CORRUPT}
        - name: restart-with-compatible-entries
          start: scratch
          storage-version: $CURRENT
          flags: [--snapshot-count=1000]
        - name: with-compatible-entries
          each: [put]
        - name: migrate-with-compatible-entries
          post: maintenance/status
          after-seconds: 5
          expect: '"storageVersion":"$PREVIOUS'
        - name: incompatible-entry
          each: [send]
          body: proposal $CURRENT.0
        - name: after-incompatible-entry
          each: [put]
        - name: restart-with-incompatible-entry
          start: scratch
          storage-version: $CURRENT
          flags: [--snapshot-count=1000]
        - name: with-incompatible-entry
          each: [put]
        - name: refuse-to-migrate-with-incompatible-entry
          post: maintenance/status
          after-seconds: 5
          expect: '"storageVersion":"$CURRENT'
          once: true
        - name: restart-to-release-incompatible-entry
          start: scratch
          flags: [--snapshot-count=1]
        - name: to-release-incompatible-entry
          each: [put]
        - name: migrate-after-next-snapshot
          post: maintenance/status
          after-seconds: 5
          expect: '"storageVersion":"$PREVIOUS'
        - restart
    - name: after-migration
      each: [put]

# The token is the size of the cluster. A peer at unix://absent:1 has registered first.
- name: discovery
  not-with: [wal-dir]
  since-minor: 6
  tasks:
    - partitioned:
        - name: discover-full-cluster
          start: empty
          flags:
            - --initial-cluster=
            - "--discovery-endpoints=unix://discovery:1"
            - --discovery-token=1
          refused: true
        - name: discover-cluster-without-size
          start: empty
          flags:
            - --initial-cluster=
            - "--discovery-endpoints=unix://discovery:1"
            - --discovery-token=none
          refused: true
        - name: discover-duplicate-url
          start: empty
          flags:
            - --initial-cluster=
            - "--discovery-endpoints=unix://discovery:1"
            - --discovery-token=2
            - "--initial-advertise-peer-urls=unix://absent:1"
          refused: true
        - name: discover-registered-peer
          start: empty
          flags:
            - --initial-cluster=
            - "--discovery-endpoints=unix://discovery:1"
            - --discovery-token=2
        - name: list-discovered-members
          peer: GET /members
          expect: '(?s)^(?=.*"name":"registered")(?=.*"$URL")'
        - name: ignore-discovery-after-bootstrap
          start: scratch
          flags:
            - --initial-cluster=
            - "--discovery-endpoints=unix://discovery:1"
            - --discovery-token=1
        - name: keep-discovered-members
          peer: GET /members
          expect: '(?s)^(?=.*"name":"registered")(?=.*"$URL")'
        - restart
    - name: after-discovery
      each: [put]

# A follower catches up under load only if its leader retains the entries after the snapshot that it is installing.
- name: retention
  not-with: [wal-dir, max-learners]
  since-minor: 6
  tasks:
    - partitioned:
        - name: start-with-short-log
          start: alone
          flags: [--snapshot-count=2, --snapshot-catchup-entries=1]
        - name: before-slow-learner
          each: [put]
        - name: add-slow-learner
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:1"], isLearner: true}
          bystanders: stalled
          expect: '"isLearner":true|Peer URLs already exists'
        - name: put-until-compacted
          post: kv/put
          body: {key: $KEY}
          times: 8
        - name: heartbeat-put-until-compacted
          each: [status]
          after-seconds: 1
        - name: send-snapshot-to-slow-learner
          heard: snapshots
          expect: '^([1-9]\d*)$'
          save: SENT
        - name: put-during-installation
          post: kv/put
          body: {key: $KEY}
          times: 8
        - name: heartbeat-put-during-installation
          each: [status]
          after-seconds: 1
        - name: retain-log-during-installation
          heard: snapshots
          expect: '^$SENT$'
          once: true
        - name: put-long-after-snapshot
          post: kv/put
          body: {key: $KEY}
          times: 8
          after-seconds: 120
        - name: heartbeat-put-long-after-snapshot
          each: [status]
          after-seconds: 1
        - name: resume-compaction-after-snapshot
          heard: snapshots
          expect: '^(?!$SENT$)\d+$'
        - name: after-slow-learner
          each: [put]
          bystanders: silent
        - restart
    - name: after-retention
      each: [put]

# Requests to a peer have no timeout, so only their cancellation ends them.
- name: hung-peers
  not-with: [wal-dir, max-learners]
  since-minor: 6
  tasks:
    - partitioned:
        - name: start-before-hung-peers
          start: alone
          flags: [--snapshot-count=2, --snapshot-catchup-entries=1, --enable-pprof]
        - name: before-hung-peers
          each: [put]
          times: 8
        - name: add-congested-learner
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:1"], isLearner: true}
          bystanders: congested
          expect: '"isLearner":true|Peer URLs already exists'
        - name: with-congested-learner
          each: [list-members]
          expect: '"ID":"(\d+)"[^}]*"isLearner":true'
          save: LEARNER
        - name: before-congested-transfer
          each: [put]
          times: 8
        - name: begin-congested-transfer
          heard: snapshots
          after-seconds: 1
          expect: '^[1-9]'
        - name: during-congested-transfer
          each: [put, range]
        - name: remove-congested-learner
          post: cluster/member/remove
          body: {ID: $LEARNER}
          expect: '"members"|member not found'
        - name: after-congested-learner
          each: [put]
        - name: cancel-requests-to-congested-learner
          get: '/debug/pprof/goroutine?debug=1'
          expect: '(?s)^goroutine profile(?!.*rafthttp\.\S*(?i:peer|pipeline|stream|snapshot))'
        - name: defrag-after-cancelled-transfer
          post: maintenance/defragment
          expect: '^\{(}|"header")'
        - name: end-retention-for-cancelled-transfer
          get: '/debug/pprof/goroutine?debug=1'
          after-seconds: 120
          expect: '(?s)^goroutine profile(?!.*sendMergedSnap)'
        - name: add-hung-learner
          post: cluster/member/add
          body: {peerURLs: ["unix://bystander:2"], isLearner: true}
          bystanders: hung
          expect: '"isLearner":true|Peer URLs already exists'
        - name: with-hung-learner
          each: [list-members]
          expect: '"ID":"(\d+)"[^}]*"isLearner":true'
          save: LEARNER
        - name: beside-hung-learner
          each: [put, range]
          after-seconds: 1
        - name: remove-hung-learner
          post: cluster/member/remove
          body: {ID: $LEARNER}
          expect: '"members"|member not found'
        - name: after-hung-learner
          each: [put]
        - name: cancel-requests-to-hung-learner
          get: '/debug/pprof/goroutine?debug=1'
          expect: '(?s)^goroutine profile(?!.*rafthttp\.\S*(?i:peer|pipeline|stream|snapshot))'
        - restart
    - name: after-hung-peers
      each: [put]

# Indexes reach three hexadecimal digits, and a torn record is in a segment whose checksum continues that of another.
- name: long-wal
  only-with: [wal-segment-bytes=2048]
  not-with: [wal-dir, max-learners=0]
  since-minor: 7
  tasks:
    - partitioned:
        - name: start-long-log
          start: alone
          flags: [--snapshot-count=20, --max-wals=0]
        - name: fill-long-log
          post: kv/put
          body: {key: $KEY}
          times: 280
        - name: verify-wal-layout
          wal: member/wal
          expect: '^\d\d+ intact'
        - name: recover-from-record-without-body
          start: scratch
          tail: bodiless
        - name: after-record-without-body
          each: [put]
        - name: recover-from-partial-length
          start: scratch
          tail: clipped
        - name: after-partial-length
          each: [put]
        - name: recover-from-uncommitted-snapshot
          start: scratch
          tail: uncommitted
        - name: after-uncommitted-snapshot
          each: [put]
        - name: restart-to-purge-long-log
          start: scratch
          flags: [--snapshot-count=500, --max-wals=1]
        - name: of-long-log
          each: [identify-cluster, identify-member, add-bystander]
        # The log grows by several segments between a snapshot and the release of the segments before it.
        - parked: "storage.storage.Release:ReleaseLockTo"
          tasks:
            - name: until-snapshot
              each: [send]
              body: batch $CURRENT.0
              bystanders: silent
            - name: beyond-snapshot
              each: [send]
              body: proposal $CURRENT.0
              times: 100
        - name: after-late-release
          each: [put]
        - name: purge-segments-before-snapshot
          list: member/wal
          after-seconds: 31
          expect: '^(?!.*\b0+-0+\.wal).*\.wal'
        - name: recover-from-segments-after-snapshot
          start: scratch
        - name: count-keys-of-long-log
          post: kv/range
          body: {key: <key>, range_end: <kez>, count_only: true}
          expect: '"count":"280"'
        - restart
    - name: after-long-log
      each: [put]
