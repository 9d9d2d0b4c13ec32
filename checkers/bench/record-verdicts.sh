#!/usr/bin/env bash
# Records the verdicts that BaselineVerdicts compares with. Takes the launcher of a checkout of commit a4e39289.
set -euo pipefail
baseline=$(realpath "${1:?usage: record-verdicts.sh BASELINE_LAUNCHER}")
cd "$(dirname "$0")/../.."
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
mvn -q test -pl checkers -am -Dsurefire.failIfNoSpecifiedTests=false '-Dtest=*#agreesWithBaseline' "-Dschism.exportHistories=$work/histories"

sed -i 's/"responses":/"answers":/g' "$work"/histories/store.*/* # the baseline's name for this field

echo '# Written by checkers/bench/record-verdicts.sh. MODEL.CHECKSUM=one verdict per seed: valid, invalid or unknown.' >"$work/verdicts"
for family in "$work"/histories/*; do
  name=${family##*/}
  verdicts=$({ "$baseline" check --model "${name%.*}" "$family"/*.jsonl || [ $? -le 2 ]; } |
    sed -nE 's/^(valid|invalid|unknown) .*\.jsonl$/\1/p' | cut -c1 | tr -d '\n')
  echo "$name=$verdicts" >>"$work/verdicts"
done
cp "$work/verdicts" checkers/src/test/resources/io/schism/checkers/baseline-verdicts.properties
