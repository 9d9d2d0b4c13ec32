#!/usr/bin/env bash
# Prints a table of the isolation checkers' median checking time in a warm JVM.
#   DIRECTORY  where to generate the histories (about 1.6 GB); existing files are reused
#   REPEAT     how often to check each history, 15 by default
#   SIZE       measures only these histories, such as 10k or 100k-g2
set -euo pipefail
: "${1:?usage: transactions.sh DIRECTORY [REPEAT [SIZE...]]}"
. "$(dirname "$0")/java.sh"
sizes=("${@:3}")
if [ ${#sizes[@]} -eq 0 ]; then
  sizes=(10k 100k 100k-info1-fail5 100k-g2 100k-stale 100k-p40 100k-p100 100k-p400 1m 1m-g2)
fi

echo '| history | verdict | transactions | CPU time | wall-clock time | peak RSS |'
echo '| --- | --- | --- | --- | --- | --- |'
# Use a new JVM for each history, so that JIT profiles from one history do not affect the next.
for size in "${sizes[@]}"; do
  for mode in append rw; do
    file=$("${java[@]}" io.schism.checkers.bench.GeneratedHistories "$histories" "$mode-$size")
    "${java[@]}" io.schism.checkers.txn.TransactionBenchmark "$file" "${2:-15}"
  done
done
