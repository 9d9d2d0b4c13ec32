image:
  all: {repository: example/database}
replicaCount: 7
broker:
  heartbeatInterval: 30
  configData:
    OPTS: >
      -Dleak.detection=off
etcd:
  name: etcd
  replicaCount: 3
  image: {repository: example/etcd}
  extraEnvVars:
    - name: ETCD_HEARTBEAT_INTERVAL
      value: "500"
    - name: ETCD_ELECTION_TIMEOUT
      value: "2500"
