# Copy to .github/workflows/nightly.yml. Runs a campaign in three shards. The last job merges them into one report and
# fails unless the campaign is valid.
name: nightly
on:
  schedule: [{cron: "0 20 * * *"}]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  part:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false # keep the other shards running if one fails
      matrix:
        shard: [1, 2, 3]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "17", cache: maven}
      - run: sudo apt-get update && sudo apt-get install -y etcd-server etcd-client
      - name: Restore the results of earlier campaigns
        uses: actions/cache/restore@v4
        with:
          path: runs/campaigns/*/campaign.jsonl
          key: nights-${{ github.run_id }}
          restore-keys: nights-
      - run: rm -rf "runs/campaigns/$(date -d '12 hours ago' +%F)" # start over if today's campaign is in the cache
      # Any verdict (0 valid, 1 invalid, 2 unknown) completes the shard; the job "whole" reports the result.
      - run: ./schism nightly --budget 5h --shard ${{ matrix.shard }}/3 --runs runs --keep 2GB || [ $? -le 2 ]
      - run: mkdir part && mv "$(ls -d runs/campaigns/* | tail -n 1)" part/${{ matrix.shard }}
      - uses: actions/upload-artifact@v4
        with:
          name: part-${{ matrix.shard }}
          path: part
  whole:
    needs: part
    if: "!cancelled()" # merge even if a shard is missing; the verdict is then unknown
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "17", cache: maven}
      - uses: actions/download-artifact@v4
        with: {path: parts, merge-multiple: true}
      - uses: actions/cache/restore@v4
        with:
          path: runs/campaigns/*/campaign.jsonl
          key: nights-${{ github.run_id }}
          restore-keys: nights-
      - run: rm -rf "runs/campaigns/$(date -d '12 hours ago' +%F)"
      - run: ./schism nightly merge parts/* --runs runs
      - uses: actions/cache/save@v4
        if: always()
        with:
          path: runs/campaigns/*/campaign.jsonl
          key: nights-${{ github.run_id }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: night
          path: runs/campaigns
