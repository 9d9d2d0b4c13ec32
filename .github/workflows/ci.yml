name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  run:
    name: Unit and smoke tests
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: ./.github/actions/set-up-tools
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run
      - uses: actions/upload-artifact@v7
        if: failure()
        with: {name: logs, path: target/ci, retention-days: 7}

  macos:
    name: JDK only, on macOS
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: .ci/install-maven
      - run: mvn -B verify
      - run: ./schism test
      - run: ./schism explore --time-limit 30s --seed 1 --baseline builtin:known-bugs
      - name: Test a cluster of processes
        run: |
          javac -proc:none -d target/my-store -cp 'harness/distribution/target/lib/*' examples/three-processes/*.java
          FIXED=true ./schism --plugin target/my-store test --system my-store --faults pause --time-limit 10s
