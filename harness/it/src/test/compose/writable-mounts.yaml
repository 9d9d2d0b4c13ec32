# The members start only if the job can read and change what it mounts.
services:
  prepare:
    image: ${IMAGE}
    command: sh -c 'read line </first/file && echo changed >/first/file && echo new >/second/new'
    volumes: ["${MOUNTS}/first:/first", "${MOUNTS}/second:/second"]
  dashboard:
    image: ${IMAGE}
    command: sh -c 'echo changed >/second/file && exec sleep 600'
    volumes: ["${MOUNTS}/second:/second"]
  a:
    extends: {file: members.yaml, service: a}
    depends_on: {prepare: {condition: service_completed_successfully}}
  b:
    extends: {file: members.yaml, service: b}
  c:
    extends: {file: members.yaml, service: c}
