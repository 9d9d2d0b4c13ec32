name: Set up the tools
description: Installs what .ci/run and .ci/full expect of a machine. They install the rest themselves.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with: {distribution: temurin, java-version: "25"}
    - run: .ci/install-maven
      shell: bash
    - uses: actions/setup-go@v7
      with: {go-version: "1.27", cache: false}
    - uses: actions/setup-node@v7
      with: {node-version: "26"}
    - uses: mamba-org/setup-micromamba@v3
      with: {init-shell: none, generate-run-shell: false}
    - name: Let the tests that act as another user reach Maven and the sources
      run: chmod o+x "$HOME"
      shell: bash
