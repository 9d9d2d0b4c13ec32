# Three RocketMQ controllers in jRaft mode. Brokers connect to port 9770, and peers to port 9880.
x-controller: &controller
  build:
    context: .
    args: [JAVA_IMAGE]
  expose: [9770]

services:
  a: {<<: *controller, configs: [{source: a, target: /app/conf/controller.conf}], volumes: ["a-data:/data"]}
  b: {<<: *controller, configs: [{source: b, target: /app/conf/controller.conf}], volumes: ["b-data:/data"]}
  c: {<<: *controller, configs: [{source: c, target: /app/conf/controller.conf}], volumes: ["c-data:/data"]}

volumes: {a-data: {}, b-data: {}, c-data: {}}

configs:
  a:
    content: |
      controllerType=jRaft
      controllerStorePath=/data
      jRaftServerId=a:9880
      jRaftInitConf=a:9880,b:9880,c:9880
      jRaftControllerRPCAddr=a:9770,b:9770,c:9770
      jRaftElectionTimeoutMs=${SCHISM_ELECTION_MS:-1000}
  b:
    content: |
      controllerType=jRaft
      controllerStorePath=/data
      jRaftServerId=b:9880
      jRaftInitConf=a:9880,b:9880,c:9880
      jRaftControllerRPCAddr=a:9770,b:9770,c:9770
      jRaftElectionTimeoutMs=${SCHISM_ELECTION_MS:-1000}
  c:
    content: |
      controllerType=jRaft
      controllerStorePath=/data
      jRaftServerId=c:9880
      jRaftInitConf=a:9880,b:9880,c:9880
      jRaftControllerRPCAddr=a:9770,b:9770,c:9770
      jRaftElectionTimeoutMs=${SCHISM_ELECTION_MS:-1000}
