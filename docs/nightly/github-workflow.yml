# Copy to .github/workflows/nightly.yml and add your build command. OWNER is the owner of Schism's repository.
# The job fails for a new failure, or if too little was tested. See docs/how-to/test-your-build.md.
name: nightly
on:
  schedule: [{cron: "0 20 * * *"}]
  workflow_dispatch:
permissions:
  contents: read
concurrency: nightly # one campaign at a time, so that each sees the history of the last
jobs:
  campaign:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v7 # the source, schism-baseline.yaml and schism-regressions/
        with: {persist-credentials: false}
      - run: ./your-build-command # builds bin/etcd
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25"}
      - uses: OWNER/schism@v0.2.0
        with:
          system: etcd
          binary: bin/etcd
          etcd: 3.7.5 # the release that your fork derives from
          budget: 5h
