# Pushing a tag such as v0.2.0 creates a draft release. CONTRIBUTING.md describes the steps.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25"}
      - run: .ci/install-maven
      - name: Run the unit tests
        run: mvn -B --no-transfer-progress verify
      - name: Build the release
        run: scripts/release
      - name: Test the archive and the image
        run: |
          # Also fails if the tag differs from the version in the POMs.
          .ci/archive "target/release/schism-${GITHUB_REF_NAME#v}.tar.gz"
          .ci/image
      - name: Test the Maven repository
        run: gradle --no-daemon -p examples/state-machine test --tests '*.withoutCluster'
      - name: Extract the release notes
        run: |
          awk -v version="${GITHUB_REF_NAME#v}" '/^## / { selected = ($2 == version); next } selected' CHANGELOG.md >target/release/notes.md
          test -s target/release/notes.md
      - uses: actions/upload-artifact@v7
        with:
          name: release
          retention-days: 7
          path: |
            target/release/*.tar.gz
            target/release/SHA256SUMS
            target/release/notes.md

  # A separate job, so that the build and its dependencies never see a token that can write.
  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with: {name: release}
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes-file notes.md ./*.tar.gz SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
