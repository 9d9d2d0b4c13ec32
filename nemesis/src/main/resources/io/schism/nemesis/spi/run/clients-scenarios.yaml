# The scenarios of --faults targeted for workloads that test a client library.
# docs/how-to/write-a-scenario.md describes the format; T is the election timeout.

# The intervals are irregular, so that some resets hit streams that clients have just established or resumed.
- scenario: reconnecting-clients
  coverage: new-stream-broken
  plan:
    - {at: 0T, fault: reset:clients, parameters: {target: all}}
    - {at: 0.4T..0.7T, fault: reset:clients, parameters: {target: all}}
    - {at: 1.4T..1.8T, fault: reset:clients, parameters: {target: all}}
    - {at: 2.1T..2.5T, fault: reset:clients, parameters: {target: all}}
    - {at: 3.2T..3.8T, fault: reset:clients, parameters: {target: all}}

# The clients retry elsewhere, and the follower then resumes with requests that they have given up on.
- scenario: stalled-server
  coverage: reset-at-paused-node
  plan:
    - {at: 0T, fault: pause@follower, hold: 1.4T}
    - {at: 0.05T, fault: reset:clients, parameters: {target: follower}}
    - {at: 2.1T, fault: pause@follower, hold: 1.4T}
    - {at: 2.15T, fault: reset:clients, parameters: {target: follower}}
    - {at: 4.2T, fault: pause@follower, hold: 1.4T}
    - {at: 4.25T, fault: reset:clients, parameters: {target: follower}}
    - {at: 6.3T, fault: pause@follower, hold: 1.4T}
    - {at: 6.35T, fault: reset:clients, parameters: {target: follower}}
    - {at: 8.4T, fault: pause@follower, hold: 1.4T}
    - {at: 8.45T, fault: reset:clients, parameters: {target: follower}}
    - {at: 10.5T, fault: pause@follower, hold: 1.4T}
    - {at: 10.55T, fault: reset:clients, parameters: {target: follower}}

# Each cut ends with a reset, so that what it held back is lost.
- scenario: one-way-client-link
  coverage: one-way-client-cut
  plan:
    - {fault: partition:client-node-drop-outbound, hold: 0.9T}
    - {at: 0.6T, fault: reset:clients, parameters: {target: one}, optional: true}
    - {at: 1.9T, fault: partition:client-node-drop-inbound, hold: 0.9T}
    - {at: 2.5T, fault: reset:clients, parameters: {target: one}, optional: true}

# For longer than a short lease lasts, clients get neither a response nor an error.
- scenario: silent-server
  coverage: response-after-pause
  plan:
    - {fault: pause@follower, hold: 1.5T+3s}

# The node cancels the requests and streams that require a leader.
- scenario: leaderless-server
  coverage: isolated-node-read
  plan:
    - {fault: partition@one, hold: 4T..5T}

# The clients retry at nodes that still forward their requests to the dead leader.
- scenario: crashed-server
  coverage: write-in-flight
  plan:
    - {fault: kill@leader, hold: 1.2T..2T}

# A graceful shutdown ends streams in another way than a crash does.
- scenario: drained-server
  coverage: response-after-restart
  plan:
    - {fault: terminate@one, hold: 0.1T..0.5T}
