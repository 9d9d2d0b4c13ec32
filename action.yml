name: Schism
description: Gate CI on a nightly campaign, the search of a pull request or a check of timeouts, write the job summary, and upload the report.
inputs:
  command:
    description: nightly runs a campaign, and keeps its history between runs. explore compares two builds in lock-step. tune checks the timeouts of a deployment.
    default: nightly
  version:
    description: The release of Schism to install.
    default: 0.2.0
  releases-url:
    description: Where to download it from. Must have vVERSION/schism-VERSION.tar.gz and vVERSION/SHA256SUMS. By default, the releases of this action's repository.
    default: ""
  etcd:
    description: The etcd versions to install, separated by spaces, such as "3.6 3.7".
    default: ""
  system:
    description: The only system to test, as for --system.
    default: ""
  binary:
    description: The path of your build of that system, as for --binary.
    default: ""
  against:
    description: The reference build, as for --against; required for explore. By default, the release that your build derives from; for etcd, install it with the input etcd.
    default: ""
  diff:
    description: For explore, the path of the diff between the two builds, as for --diff. Java builds need none.
    default: ""
  matrix:
    description: For nightly, the path of a nightly.yaml. By default, everything that is installed is tested.
    default: ""
  file:
    description: For tune, the path of the deployment file.
    default: ""
  baseline:
    description: Baselines, one per line. Each is a file or builtin:known-bugs. Without a file, nightly uses schism-baseline.yaml if it exists.
    default: ""
  plugin:
    description: The jar or class directory of your own system, as for --plugin.
    default: ""
  budget:
    description: The time limit of the campaign (by default, 1h), of the search (5m) or of the check (10m). Leave 30 minutes to the job's timeout.
    default: ""
  args:
    description: Further arguments of the command, separated by spaces.
    default: ""
  retention-days:
    description: How many days GitHub keeps the artifact; 0 for the repository's setting.
    default: "7"
  id:
    description: Names the artifact and the history. Give each campaign of a repository its own.
    default: schism
outputs:
  verdict:
    description: valid, accepted (only old failures), invalid or unknown; error if Schism could not run.
    value: ${{ steps.schism.outputs.verdict || 'error' }}
  directory:
    description: The campaign's directory, with campaign.html, junit.xml and summary.json; for explore, the run directory; for tune, the one with tune.html and junit.xml.
    value: ${{ steps.results.outputs.directory }}

# Inputs reach the scripts only through the environment, so that they are never interpreted as code.
runs:
  using: composite
  steps:
    - name: Install Schism
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
        RELEASES_URL: ${{ inputs.releases-url }}
        ACTION_REPOSITORY: ${{ github.action_repository }}
      run: |
        url=${RELEASES_URL:-https://github.com/$ACTION_REPOSITORY/releases/download}/v$VERSION
        archive=schism-$VERSION.tar.gz
        cd "$(mktemp -d "$RUNNER_TEMP/schism-XXXXXX")"
        for file in "$archive" SHA256SUMS; do
          if ! curl --fail --silent --show-error --location --retry 3 --output "$file" "$url/$file"; then
            echo "::error::cannot download $url/$file; check the inputs version and releases-url"
            exit 1
          fi
        done
        if ! awk -v file="$archive" '$2 == file' SHA256SUMS | sha256sum --check --status; then
          echo "::error::$archive does not match its checksum in $url/SHA256SUMS"
          exit 1
        fi
        tar -xzf "$archive"
        echo "$PWD/schism-$VERSION/bin" >>"$GITHUB_PATH"

    - name: Find a JDK
      id: jdk
      shell: bash
      run: |
        # A hosted runner has JDK 25 beside an older default, which the job's other steps keep.
        for variable in JAVA_HOME "${!JAVA_HOME_25_@}"; do
          # Without a cache, so that this does not count as the first start.
          if problem=$(JAVA_HOME=${!variable} XDG_CACHE_HOME=/dev/null schism --version 2>&1); then
            echo "home=${!variable}" >>"$GITHUB_OUTPUT"
            exit
          fi
        done
        echo "::error::${problem#schism: }"
        exit 70

    - name: Install etcd
      shell: bash
      env:
        JAVA_HOME: ${{ steps.jdk.outputs.home }}
        ETCD: ${{ inputs.etcd }}
      run: |
        read -r -d '' -a versions <<<"$ETCD" || true
        if [ ${#versions[@]} -gt 0 ]; then
          schism fetch etcd "${versions[@]}"
        fi

    - name: Restore earlier campaigns
      if: inputs.command == 'nightly'
      uses: actions/cache/restore@v6
      with:
        path: |
          ${{ runner.temp }}/${{ inputs.id }}-runs/campaigns/*/campaign.jsonl
          ${{ runner.temp }}/${{ inputs.id }}-runs/campaigns/*/targets.jsonl
          ${{ runner.temp }}/${{ inputs.id }}-runs/campaigns/*/nightly.yaml
          ${{ runner.temp }}/${{ inputs.id }}-runs/campaigns/crash-points-*.jsonl
        key: ${{ inputs.id }}-history-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ inputs.id }}-history-

    - name: Run Schism
      id: schism
      shell: bash
      env:
        JAVA_HOME: ${{ steps.jdk.outputs.home }}
        SUBCOMMAND: ${{ inputs.command }}
        ID: ${{ inputs.id }}
        SYSTEM: ${{ inputs.system }}
        BINARY: ${{ inputs.binary }}
        AGAINST: ${{ inputs.against }}
        DIFF: ${{ inputs.diff }}
        MATRIX: ${{ inputs.matrix }}
        FILE: ${{ inputs.file }}
        BASELINE: ${{ inputs.baseline }}
        PLUGIN: ${{ inputs.plugin }}
        BUDGET: ${{ inputs.budget }}
        ARGS: ${{ inputs.args }}
      run: |
        runs=$RUNNER_TEMP/$ID-runs
        # Only campaigns build on earlier results.
        [ "$SUBCOMMAND" = nightly ] || runs=$(mktemp -d "$runs-XXXXXX")
        command=(schism ${PLUGIN:+--plugin "$PLUGIN"} "$SUBCOMMAND")
        case $SUBCOMMAND in
          nightly)
            # Of the records that the cache has restored, keep the last 60. Their names sort by date.
            shopt -s nullglob
            earlier=("$runs"/campaigns/????-??-??.*.*/campaign.jsonl)
            for ((i = 0; i < ${#earlier[@]} - 60; i++)); do
              rm -f -- "${earlier[i]%/*}"/{campaign.jsonl,targets.jsonl,nightly.yaml}
              rmdir -- "${earlier[i]%/*}" 2>/dev/null || true
            done
            name=$(date -u +%F).$GITHUB_RUN_NUMBER.$GITHUB_RUN_ATTEMPT
            directory=$runs/campaigns/$name
            command+=(--name "$name" --runs "$runs" --budget "${BUDGET:-1h}")
            [[ $ARGS == *--keep* ]] || command+=(--keep 2GB)
            ;;
          explore)
            if [ -z "$AGAINST" ]; then
              echo "::error::explore needs a reference; set the input against to the build of the merge base"
              exit 64
            fi
            directory=$runs/explore/latest
            command+=(--runs "$runs" --time-limit "${BUDGET:-5m}")
            ;;
          tune)
            if [ -z "$FILE" ]; then
              echo "::error::tune needs a deployment; set the input file"
              exit 64
            fi
            directory=$runs/tune
            command+=("$FILE" --check --runs "$runs" --budget "${BUDGET:-10m}")
            ;;
          *)
            echo "::error::the input command must be nightly, explore or tune"
            exit 64
            ;;
        esac
        command+=(${SYSTEM:+--system "$SYSTEM"} ${BINARY:+--binary "$BINARY"} ${MATRIX:+--matrix "$MATRIX"})
        command+=(${AGAINST:+--against "$AGAINST"} ${DIFF:+--diff "$DIFF"})
        while read -r baseline; do
          command+=(${baseline:+--baseline "$baseline"})
        done <<<"$BASELINE"
        read -r -d '' -a extra <<<"$ARGS" || true

        # Later steps write the job summary and report the result, even if this one is cancelled.
        echo "directory=$directory" >>"$GITHUB_OUTPUT"
        status=0
        GITHUB_STEP_SUMMARY='' "${command[@]}" "${extra[@]}" || status=$?
        for result in "$runs"/tune/*/tune.json; do
          if [ "$SUBCOMMAND" = tune ] && [ -f "$result" ]; then
            echo "directory=${result%/*}" >>"$GITHUB_OUTPUT"
          fi
        done
        case $status in
          0) grep -qs -E '^  "(verdict|status)" : "accepted"' "$directory"/{summary,verdict}.json && verdict=accepted || verdict=valid ;;
          1) verdict=invalid ;;
          2) verdict=unknown ;;
          *) verdict=error ;;
        esac
        printf 'status=%s\nverdict=%s\n' "$status" "$verdict" >>"$GITHUB_OUTPUT"

    # Only Schism's exit code decides the job, so no failure to keep or publish the results does.
    - name: Collect the results
      id: results
      if: always() && steps.schism.outputs.directory != ''
      continue-on-error: true
      shell: bash
      env:
        DIRECTORY: ${{ steps.schism.outputs.directory }}
        STATUS: ${{ steps.schism.outputs.status }}
        VERDICT: ${{ steps.schism.outputs.verdict }}
        BINARY: ${{ inputs.binary }}
        # The files that are harmless, as in PublishedFiles.java. The nodes' data and keys are not among them.
        PUBLISHED: >-
          (?x) ^ (?! (.*/)? (?<!runs/) data/ ) (.*/)? (
          (report|campaign|tune)\.html | picture\.svg | summary\.(md|json) | junit\.xml | metrics\.prom | plan\.txt
          | (run|verdict|interim|cards|steps|comparison|change|plan|shard|choice|trials|tune)\.json
          | (history|faults|replicas|incidents|probe|roles|resources|crash-points|messages)\.jsonl
          | history/[0-9-]+\.jsonl(\.gz)? | ([^/]+\.)?raft\.jsonl(\.gz)?
          | (campaign|targets|baseline|trials|lost-nodes|losses|crash-points-[0-9a-f-]+)\.jsonl
          | (test|nightly|baseline|reproducer-[^/]+|tests/[0-9a-f-]+)\.yaml | [^/]+\.schedule
          | (client|fault-gaps|last-run|nodes/disks|nodes/[^/]+/[^/]+|application/[^/]+/output)\.log(\.times)?
          | (adapter-error|threads)\.txt
          ) $
      run: |
        [ -d "$DIRECTORY" ] || exit 0
        if [ -L "$DIRECTORY" ]; then
          DIRECTORY=${DIRECTORY%/*}/$(basename -- "$(readlink -- "$DIRECTORY")")
        fi
        artifact=$(mktemp -d "$RUNNER_TEMP/schism-artifact-XXXXXX")
        printf 'directory=%s\nartifact=%s\n' "$DIRECTORY" "$artifact" >>"$GITHUB_OUTPUT"
        # A valid campaign needs only its pages, unless it is one of several shards, whose records merge reads.
        needed=.
        if [ "$VERDICT" = valid ] && grep -qsE '"parts" *: *1 *[,}]' "$DIRECTORY/shard.json"; then
          needed='\.(html|svg|md)$|^(junit\.xml|summary\.json)$'
        fi
        # Containers may have left data that this user cannot read.
        (cd "$DIRECTORY" && { find . -type f -printf '%P\0' 2>/dev/null || true; } |
          { LC_ALL=C grep -zP "$PUBLISHED" || [ $? = 1 ]; } | { LC_ALL=C grep -zE "$needed" || [ $? = 1 ]; } |
          xargs -0 --no-run-if-empty cp --parents --preserve=timestamps -t "$artifact" --)
        # Proving a fix takes the failing build. An artifact keeps no permissions, but an archive does.
        if [ "$STATUS" != 0 ] && [ -e "$BINARY" ]; then
          cd "$(dirname -- "$BINARY")"
          build=./$(basename -- "$BINARY")
          find -H "$build" -type f \( -path "$build" -o -name '*.jar' \) -print0 |
            tar --null --dereference -czf "$artifact/build.tar.gz" -T -
        fi

    - name: Save the history
      if: always() && steps.results.outputs.directory != '' && inputs.command == 'nightly'
      continue-on-error: true
      uses: actions/cache/save@v6
      with:
        path: |
          ${{ runner.temp }}/${{ inputs.id }}-runs/campaigns/*/campaign.jsonl
          ${{ runner.temp }}/${{ inputs.id }}-runs/campaigns/*/targets.jsonl
          ${{ runner.temp }}/${{ inputs.id }}-runs/campaigns/*/nightly.yaml
          ${{ runner.temp }}/${{ inputs.id }}-runs/campaigns/crash-points-*.jsonl
        key: ${{ inputs.id }}-history-${{ github.run_id }}-${{ github.run_attempt }}

    - name: Upload the report
      id: upload
      if: always() && steps.results.outputs.directory != ''
      continue-on-error: true
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.id }}-report-${{ github.run_attempt }}
        path: ${{ steps.results.outputs.artifact }}
        retention-days: ${{ inputs.retention-days }}

    - name: Write the job summary
      if: always() && steps.results.outputs.directory != ''
      continue-on-error: true
      shell: bash
      env:
        DIRECTORY: ${{ steps.results.outputs.directory }}
        ARTIFACT: ${{ inputs.id }}-report-${{ github.run_attempt }}
        URL: ${{ steps.upload.outputs.artifact-url }}
      run: |
        lost="The results were not uploaded; check the log of the upload, and the storage quota for artifacts."
        [ -n "$URL" ] || echo "::warning::$lost"
        [ -f "$DIRECTORY/summary.md" ] || exit 0
        if [ -z "$URL" ]; then
          printf '%s\n\n%s\n' "$(sed '/^- Report: /d' "$DIRECTORY/summary.md")" "$lost" >>"$GITHUB_STEP_SUMMARY"
          exit
        fi
        # Point the links at the artifact, and the paths at a download of it. Markdown escapes underscores.
        summary=$(sed -E "s|^(- Report: .*\])\(\./[^)]*\)|\1($URL)|" "$DIRECTORY/summary.md")
        summary=${summary//"${DIRECTORY//_/\\_}"/schism-report}
        cat >>"$GITHUB_STEP_SUMMARY" <<END
        ${summary//"$DIRECTORY"/schism-report}

        The workflow ran for commit $GITHUB_SHA. The commands above need [the artifact]($URL), which has the reports and, after a failure, your build as build.tar.gz:

            gh run download $GITHUB_RUN_ID --repo $GITHUB_REPOSITORY --name $ARTIFACT --dir schism-report
        END

    - name: Report the verdict
      shell: bash
      env:
        STATUS: ${{ steps.schism.outputs.status }}
        VERDICT: ${{ steps.schism.outputs.verdict }}
      run: |
        if [ "$VERDICT" = error ]; then
          echo "::error::Schism could not run (exit code $STATUS); see the log above"
        elif [ "$STATUS" != 0 ]; then
          echo "::error::The verdict is $VERDICT; see the job summary, or the report in the artifact"
        fi
        exit "$STATUS"
