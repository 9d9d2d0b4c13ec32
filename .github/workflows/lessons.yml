# Publishes the lessons on GitHub Pages. In the repository's settings, the source of Pages must be GitHub Actions.
name: Lessons
on:
  push:
    branches: [main]
    paths: ["harness/tools/learn/**", "results/**", ".github/workflows/lessons.yml"]
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: pages

jobs:
  export:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: .ci/install-maven
      - run: ./schism learn --export "$RUNNER_TEMP/site"
      - uses: actions/upload-pages-artifact@v5
        with: {path: "${{ runner.temp }}/site"}

  publish:
    needs: export
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
