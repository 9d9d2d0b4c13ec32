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
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25"}
      - run: .ci/install-maven
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/full
      - uses: actions/upload-artifact@v4
        if: failure()
        with: {name: logs, path: target/ci}

  verify:
    name: All random trials on JDK ${{ matrix.java }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        include:
          - {java: "25", profiles: "analysis,slow"}
          - {java: "17", profiles: slow} # Error Prone does not run on JDK 17
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "${{ matrix.java }}", cache: maven}
      - run: .ci/install-maven
      - run: mvn -B --no-transfer-progress verify -P${{ matrix.profiles }} -Dschism.trials=all

  deletable:
    name: Build without the plug-ins
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: .ci/install-maven
      - run: scripts/check-deletable
