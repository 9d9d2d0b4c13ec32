# Three servers that are both broker and controller, with their own timeouts, and their data outside any volume.
x-server: &server
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 0@a:29093,1@b:29093,2@c:29093
  KAFKA_CONTROLLER_LISTENER_NAMES: QUORUM
  KAFKA_LISTENERS: PLAINTEXT://:9092,QUORUM://:29093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,QUORUM:${PROTOCOL:-PLAINTEXT}
  KAFKA_CONTROLLER_QUORUM_FETCH_TIMEOUT_MS: 1500
  KAFKA_CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS: 1500
  KAFKA_LOG_DIRS: /tmp/kraft-combined-logs

services:
  a:
    image: ${KAFKA_IMAGE}
    ports: ["19092:9092"]
    environment: {<<: *server, KAFKA_NODE_ID: 0, KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://a:9092"}
  b:
    image: ${KAFKA_IMAGE}
    ports: ["29092:9092"]
    environment: {<<: *server, KAFKA_NODE_ID: 1, KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://b:9092"}
  c:
    image: ${KAFKA_IMAGE}
    ports: ["39092:9092"]
    environment: {<<: *server, KAFKA_NODE_ID: 2, KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://c:9092"}
