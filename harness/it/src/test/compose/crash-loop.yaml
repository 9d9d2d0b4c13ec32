services:
  a:
    extends: {file: members.yaml, service: a}
  b:
    extends: {file: members.yaml, service: b}
  c:
    extends: {file: members.yaml, service: c}
    restart: always
    command: etcd --misspelled
