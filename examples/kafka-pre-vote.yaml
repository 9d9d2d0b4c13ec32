# Isolates a follower of Kafka's controller quorum for several fetch timeouts, and lets it return. Before pre-vote
# (KIP-996, Kafka 4.0) it comes back with a higher epoch, which deposes the leader.
#
#   ./schism test examples/kafka-pre-vote.yaml --binary 3.9.2
#   ./schism test examples/kafka-pre-vote.yaml --binary 4.4.0
system: kraft
time-limit: 20s
plan:
  # If n3 leads, it swaps names with n1.
  - {at: 2s, fault: partition@one, hold: 10s, parameters: {nodes: n3, leader: n1}}
