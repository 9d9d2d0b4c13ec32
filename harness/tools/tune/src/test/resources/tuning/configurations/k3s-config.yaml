cluster-init: true
data-dir: /srv/k3s-data
tls-san:
  - api.example.org
