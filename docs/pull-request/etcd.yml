# Copy to .github/workflows/schism.yml in your fork of etcd, and replace OWNER with the owner of Schism's repository.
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
          git diff "$base" HEAD >../change.diff
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "17"}
      - uses: actions/setup-go@v6
        with: {go-version-file: head/go.mod, cache-dependency-path: head/server/go.sum}
      - name: Build both
        env:
          CGO_ENABLED: "0"
        run: |
          go build -C base/server -trimpath -o ../bin/etcd .
          go build -C head/server -trimpath -cover -coverpkg=go.etcd.io/etcd/... -o ../bin/etcd .
      - uses: OWNER/schism@v0.1.0
        with:
          command: explore
          system: etcd
          binary: head/bin/etcd
          against: base/bin/etcd
          diff: change.diff
          budget: 5m
          args: --shrink-limit 5m
