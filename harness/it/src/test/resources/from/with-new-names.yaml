name: a
listen-client-urls: http://10.0.0.1:2379
snapshot-catchup-entries: 200
compact-hash-check-time: 45000000000
feature-gates: CompactHashCheck=true,InitialCorruptCheck=true
max-learners: 2
maxWals: 9
cert-file: /etc/etcd/misplaced.pem
