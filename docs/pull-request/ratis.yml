# Copy to .github/workflows/schism.yml in your fork of Ratis, and replace OWNER with the owner of Schism's repository.
# The job fails for a new failure, or if the search is inconclusive. See docs/how-to/gate-a-pull-request.md.
name: schism
on: pull_request # never pull_request_target: this job runs the code of the pull request
permissions:
  contents: read
concurrency:
  group: schism-${{ github.ref }}
  cancel-in-progress: true
jobs:
  explore:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          ref: ${{ github.event.pull_request.head.sha }}
          path: head
          fetch-depth: 0 # to find the merge base
          persist-credentials: false
      - name: Check out the merge base
        working-directory: head
        env:
          TARGET: ${{ github.event.pull_request.base.sha }}
        run: |
          base=$(git merge-base "$TARGET" HEAD)
          git worktree add --detach ../base "$base"
          echo "Head $(git rev-parse HEAD), merge base $base." >>"$GITHUB_STEP_SUMMARY"
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "17"}
      - name: Build both
        run: |
          for build in base head; do
            mvn --batch-mode --file "$build/pom.xml" --projects ratis-server,ratis-grpc --also-make -DskipTests package \
              dependency:copy-dependencies -DincludeArtifactIds=ratis-thirdparty-misc -DoutputDirectory="$PWD/$build/target/lib"
          done
      - uses: OWNER/schism@v0.1.0
        with:
          command: explore
          system: ratis
          binary: ./head
          against: ./base
          budget: 5m
          args: --shrink-limit 5m
