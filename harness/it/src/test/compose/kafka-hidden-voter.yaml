# Two of three controllers. Their configuration is not in variables that Schism can read, as if it were mounted.
x-controller: &controller
  image: ${KAFKA_IMAGE}
  command: >
    sh -c 'KAFKA_PROCESS_ROLES=controller KAFKA_LISTENERS=CONTROLLER://:9093 KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
    KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093,2@b:9093,3@localhost:9094 KAFKA_LOG_DIRS=/var/lib/kafka/data
    exec /etc/kafka/docker/run'

services:
  a: {<<: *controller, environment: {KAFKA_NODE_ID: 1}}
  b: {<<: *controller, environment: {KAFKA_NODE_ID: 2}}
