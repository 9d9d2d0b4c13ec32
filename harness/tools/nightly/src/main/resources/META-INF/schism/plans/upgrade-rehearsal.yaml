# Upgrades and rolls back in turn, one node at a time, under short faults. Those start a little later, because the
# preparation of a downgrade needs every node. A change is skipped while a slow one is still in progress, and the next
# takes its place. A campaign counts the verified changes, so all steps are optional.
plan:
  - {at: 2s, fault: "upgrade:rolling", hold: 12s, optional: true}
  - {at: 5s, fault: partition@leader, hold: 2s, optional: true}
  - {at: 10s, fault: kill@one, hold: 1s, optional: true}
  - {at: 17s, fault: "upgrade:rolling", hold: 12s, optional: true}
  - {at: 21s, fault: partition@leader, hold: 2s, optional: true}
  - {at: 26s, fault: pause@one, hold: 1s, optional: true}
  - {at: 32s, fault: "upgrade:rolling", hold: 12s, optional: true}
  - {at: 35s, fault: pause@one, hold: 1s, optional: true}
  - {at: 39s, fault: partition@one, hold: 2s, optional: true}
  - {at: 47s, fault: "upgrade:rolling", hold: 12s, optional: true}
  - {at: 51s, fault: kill@one, hold: 1s, optional: true}
  - {at: 55s, fault: partition@leader, hold: 2s, optional: true}
