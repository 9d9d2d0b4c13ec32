# Three KRaft controllers and a broker. Nothing here is specific to Schism.
#
#   ./schism test --system kraft --compose examples/compose/kafka.yaml
x-image: &image ${KAFKA_IMAGE:-apache/kafka:4.4.0}

x-quorum: &quorum
  KAFKA_CONTROLLER_QUORUM_VOTERS: 100@controller-a:9093,101@controller-b:9093,102@controller-c:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LOG_DIRS: /var/lib/kafka/data

x-controller: &controller
  <<: *quorum
  KAFKA_PROCESS_ROLES: controller
  KAFKA_LISTENERS: CONTROLLER://:9093

services:
  controller-a:
    image: *image
    environment: {<<: *controller, KAFKA_NODE_ID: 100}
    volumes: ["a-data:/var/lib/kafka/data"]
  controller-b:
    image: *image
    environment: {<<: *controller, KAFKA_NODE_ID: 101}
    volumes: ["b-data:/var/lib/kafka/data"]
  controller-c:
    image: *image
    environment: {<<: *controller, KAFKA_NODE_ID: 102}
    volumes: ["c-data:/var/lib/kafka/data"]
  broker:
    image: *image
    depends_on: [controller-a, controller-b, controller-c]
    environment:
      <<: *quorum
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker
      KAFKA_LISTENERS: PLAINTEXT://:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://broker:9092

volumes: {a-data: {}, b-data: {}, c-data: {}}
