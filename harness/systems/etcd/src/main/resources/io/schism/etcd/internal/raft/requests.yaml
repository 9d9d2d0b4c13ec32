# The requests that a task of runbooks.yaml can list under `each`. They use the key `private` and the lease 11.

range: {post: kv/range, body: {key: <private>}}
serializable-range: {post: kv/range, body: {key: <private>, serializable: true}}
put: {post: kv/put, body: {key: <private>}}
delete: {post: kv/deleterange, body: {key: <private>}}
comparison: {post: kv/txn, body: {compare: [{key: <private>, target: VERSION}], success: [request_range: {key: <public>}]}}
range-txn: {post: kv/txn, body: {success: [request_range: {key: <private>}]}}
serializable-txn: {post: kv/txn, body: {success: [request_range: {key: <private>, serializable: true}]}}
put-txn: {post: kv/txn, body: {success: [request_put: {key: <private>}]}}
delete-txn: {post: kv/txn, body: {success: [request_delete_range: {key: <private>}]}}
else-txn: {post: kv/txn, body: {failure: [request_put: {key: <private>}]}}
nested-txn: {post: kv/txn, body: {success: [request_txn: {success: [request_put: {key: <private>}]}]}}
nested-range-txn: {post: kv/txn, body: {success: [request_txn: {success: [request_range: {key: <private>}]}]}}
mixed-range-txn:
  post: kv/txn
  body: {success: [request_range: {key: <public>, serializable: true}, request_range: {key: <private>}]}
compaction: {post: kv/compaction, body: {revision: 1}}
grant: {post: lease/grant, body: {TTL: 9999}}
attach: {post: kv/put, body: {key: <attached>, lease: 11}}
renew: {post: lease/keepalive, body: {ID: 11}}
revoke: {post: lease/revoke, body: {ID: 11}}
time-to-live: {post: lease/timetolive, body: {ID: 11, keys: true}}
list-leases: {post: lease/leases}
list-members: {post: cluster/member/list, body: {linearizable: true}}
list-local-members: {post: cluster/member/list}
add-member: {post: cluster/member/add, body: {peerURLs: [$URL], isLearner: true}}
update-member: {post: cluster/member/update, body: {ID: 1, peerURLs: ["unix://stranger:1"]}}
promote-member: {post: cluster/member/promote, body: {ID: 1}}
remove-member: {post: cluster/member/remove, body: {ID: 1}}
status: {post: maintenance/status}
hash: {post: maintenance/hashkv}
list-alarms: {post: maintenance/alarm}
list-users: {post: auth/user/list}
get-user: {post: auth/user/get, body: {name: root}}
add-user: {post: auth/user/add, body: {name: other, options: {no_password: true}}}
delete-user: {post: auth/user/delete, body: {name: other}}
change-password: {post: auth/user/changepw, body: {name: other, hashedPassword: <other>}}
grant-role: {post: auth/user/grant, body: {user: other, role: other}}
revoke-role: {post: auth/user/revoke, body: {name: other, role: other}}
list-roles: {post: auth/role/list}
get-role: {post: auth/role/get, body: {role: other}}
add-role: {post: auth/role/add, body: {name: other}}
delete-role: {post: auth/role/delete, body: {role: other}}
grant-permission: {post: auth/role/grant, body: {name: other, perm: {key: <private>}}}
revoke-permission: {post: auth/role/revoke, body: {role: other, key: <private>}}
disable-auth: {post: auth/disable}

# These save the IDs of a new cluster and of its only member, and add a bystander to it.
identify-cluster: {post: kv/range, body: {key: <private>}, expect: '"cluster_id":"(\d+)"', save: CLUSTER}
identify-member: {post: kv/range, body: {key: <private>}, expect: '"member_id":"(\d+)"', save: LONE}
add-bystander:
  post: cluster/member/add
  body: {peerURLs: ["unix://bystander:1"], isLearner: true}
  bystanders: following
  expect: '"member":\{"ID":"(\d+)"'
  save: PEER
promote-bystander: {post: cluster/member/promote, body: {ID: $PEER}}
remove-bystander: {post: cluster/member/remove, body: {ID: $PEER}}

# The body of the task is a message from that bystander.
send:
  peer: POST /raft
  headers: {X-Server-Version: $CURRENT.0, X-Etcd-Cluster-ID: $HEXCLUSTER, X-Server-From: $HEXPEER, X-Raft-To: $HEXLONE}
  expect: '^HTTP/1.. 204'

# The peer port allows none of these methods.
get-message: {peer: GET /raft}
get-snapshot: {peer: GET /raft/snapshot}
post-stream: {peer: POST /raft/stream/message/1}
post-hash: {peer: POST /members/hashkv}
post-downgrade: {peer: POST /downgrade/enabled}
