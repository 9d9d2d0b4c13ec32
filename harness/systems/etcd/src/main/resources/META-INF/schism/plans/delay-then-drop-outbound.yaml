system: etcd
nodes: 3
plan:
  - {at: 4s, fault: packet:delay, hold: 20s, parameters: {target: leader, delay: 800ms, jitter: 0ms, links: peers-in}}
  - {at: 5200ms, fault: packet:delay, hold: 18800ms, seed: 1,
     parameters: {target: leader, delay: 800ms, jitter: 0ms, links: peers-in}}
  - {at: 6400ms, fault: packet:delay, hold: 17600ms, seed: 1,
     parameters: {target: leader, delay: 800ms, jitter: 0ms, links: peers-in}}
  - {at: 7600ms, fault: packet:delay, hold: 16400ms, seed: 1,
     parameters: {target: leader, delay: 800ms, jitter: 0ms, links: peers-in}}
  - {at: 8800ms, fault: packet:delay, hold: 15200ms, seed: 1,
     parameters: {target: leader, delay: 800ms, jitter: 0ms, links: peers-in}}
  - {at: 10s, fault: packet:delay, hold: 14s, seed: 1,
     parameters: {target: leader, delay: 800ms, jitter: 0ms, links: peers-in}}
  - {at: 11200ms, fault: packet:delay, hold: 12800ms, seed: 1,
     parameters: {target: leader, delay: 800ms, jitter: 0ms, links: peers-in}}
  - {at: 12400ms, fault: packet:delay, hold: 11600ms, seed: 1,
     parameters: {target: leader, delay: 800ms, jitter: 0ms, links: peers-in}}
  - {at: 13600ms, fault: packet:delay, hold: 10400ms, seed: 1,
     parameters: {target: leader, delay: 800ms, jitter: 0ms, links: peers-in}}
  - {at: 14800ms, fault: packet:delay, hold: 9200ms, seed: 1,
     parameters: {target: leader, delay: 800ms, jitter: 0ms, links: peers-in}}
  - {at: 16s, fault: partition:leader-drop-outbound, hold: 8s, seed: 1}
