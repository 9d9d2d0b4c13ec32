#!/usr/bin/env bash
# Runs two builds of `schism check` in turn on the same arguments, and prints the wall time, CPU time and peak memory of
# each run and their medians. Needs GNU time. Each command is one string, such as '../baseline/schism' or
# 'env SCHISM_JAVA_OPTS=-Xmx192m ./schism'. RUNS sets the number of runs of each (default: 5).
set -euo pipefail
: "${3:?usage: compare.sh OLD_COMMAND NEW_COMMAND CHECK_ARGUMENTS...}"
results=$(mktemp -d)
trap 'rm -r "$results"' EXIT
declare -A commands=([old]=$1 [new]=$2)
shift 2

for _ in $(seq "${RUNS:-5}"); do
  for build in old new; do
    # shellcheck disable=SC2086
    /usr/bin/time -q -o "$results/time" -f '%e %U %S %M' ${commands[$build]} check "$@" >"$results/output" || true
    awk '{ print $1, $2 + $3, $4 / 1024 }' "$results/time" | tee -a "$results/$build" |
      awk -v build=$build -v verdict="$(awk 'NR == 1 { print $1 }' "$results/output")" \
        '{ printf "%s  %-7s  wall %6.2f s  CPU %6.2f s  peak %5.0f MB\n", build, verdict, $1, $2, $3 }'
  done
done

median() { cut -d' ' -f"$2" "$results/$1" | sort -g | awk '{ v[NR] = $1 } END { print v[int((NR + 1) / 2)] }'; }
column=0
for name in 'wall time (s)' 'CPU time (s)' 'peak memory (MB)'; do
  column=$((column + 1))
  awk -v name="$name" -v old="$(median old $column)" -v new="$(median new $column)" \
    'BEGIN { printf "median %-16s  old %8.2f  new %8.2f  old/new %5.2f\n", name, old, new, old / new }'
done
