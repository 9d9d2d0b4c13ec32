system: ratis
nodes: 3
faults: none
time-limit: 3s
workload: bank-naive
