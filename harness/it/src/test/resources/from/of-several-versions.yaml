name: a
listen-client-urls: http://10.0.0.1:2379
experimental-initial-corrupt-check: true
experimental-snapshot-catch-up-entries: 100
experimental-corrupt-check-time: 90000000000
experimental-downgrade-check-time: 7e9
auto-compaction-retention: "2"
