# Copy to .github/workflows/nightly.yml in your repository, and replace OWNER with the owner of Schism's repository.
# The job fails unless the campaign is valid. See docs/how-to/gate-ci-on-a-campaign.md.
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
      - uses: actions/checkout@v5 # for nightly.yaml and schism-baseline.yaml
        with: {persist-credentials: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "17"}
      - uses: OWNER/schism@v0.1.0
        with:
          etcd: "3.7"
          matrix: nightly.yaml
          baseline: builtin:known-bugs
          budget: 5h
