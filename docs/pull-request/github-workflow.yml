# Copy to .github/workflows/schism.yml, set the three variables, and replace OWNER with the owner of Schism's repository.
# The job fails for a new failure, or if the search is inconclusive. See docs/how-to/gate-a-pull-request.md.
name: schism
on: pull_request # never pull_request_target: this job runs the code of the pull request
permissions:
  contents: read
concurrency:
  group: schism-${{ github.ref }}
  cancel-in-progress: true
env:
  SYSTEM: etcd # as for --system
  BUILD_COMMAND: ./your-build-command # runs in the root of each commit
  BINARY: bin/etcd # the program or the directory of jars that it builds, relative to that root
jobs:
  explore:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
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
      - uses: actions/setup-java@v6 # for Schism; set up the tools of your build here too
        with: {distribution: temurin, java-version: "25"}
      - name: Build both
        run: |
          for commit in base head; do
            (cd "$commit" && bash -e -c "$BUILD_COMMAND")
          done
      - uses: OWNER/schism@v0.2.0
        with:
          command: explore
          system: ${{ env.SYSTEM }}
          binary: head/${{ env.BINARY }}
          against: base/${{ env.BINARY }}
          diff: change.diff
          budget: 5m
          args: --shrink-limit 5m
