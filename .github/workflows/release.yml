# Pushing a tag such as v0.1.0 creates a draft release. CONTRIBUTING.md describes the steps.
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
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "17"}
      - name: Build and test
        run: mvn -B --no-transfer-progress -Prelease deploy "-DaltDeploymentRepository=release::file://$RUNNER_TEMP/maven-repository"
      - name: Test the archive and the image
        run: |
          # Also fails if the tag differs from the version in the POMs.
          .ci/archive "harness/distribution/target/schism-${GITHUB_REF_NAME#v}.tar.gz"
          .ci/image
      - name: Collect the files and the release notes
        run: |
          version=${GITHUB_REF_NAME#v}
          mkdir release
          cp "harness/distribution/target/schism-$version.tar.gz" release/
          tar -czf "release/schism-$version-maven-repository.tar.gz" -C "$RUNNER_TEMP" maven-repository
          (cd release && sha256sum -- *.tar.gz >SHA256SUMS)
          awk -v version="$version" '/^## / { selected = ($2 == version); next } selected' CHANGELOG.md >release/notes.md
          test -s release/notes.md
      - uses: actions/upload-artifact@v4
        with: {name: release, path: release}

  # A separate job, so that the build and its dependencies never see a token that can write.
  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with: {name: release}
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes-file notes.md ./*.tar.gz SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
