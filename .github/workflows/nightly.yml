name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  full:
    name: All tests, the archive, the image and the examples
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: ./.github/actions/set-up-tools
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/full
      - uses: actions/upload-artifact@v7
        if: failure()
        with: {name: logs, path: target/ci, retention-days: 7}

  verify:
    name: All random trials
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: .ci/install-maven
      - run: mvn -B --no-transfer-progress verify -Panalysis,slow -Dschism.trials=all

  deletable:
    name: Build without the plug-ins
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: .ci/install-maven
      - run: scripts/check-deletable
