image:
  registry: docker.io
  repository: bitnami/etcd
diagnosticMode:
  command: [sleep]
  args: [infinity]
configuration: ""
existingConfigmap: ""
extraEnvVars: []
extraEnvVarsCM: ""
command: []
args: []
replicaCount: 5
volumePermissions:
  image: {repository: bitnami/os-shell}
