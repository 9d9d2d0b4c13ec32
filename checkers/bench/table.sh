#!/usr/bin/env bash
# Prints the linearizability benchmark table.
#   DIRECTORY  where to generate the histories; existing files are reused
#   FILTER     measures only the rows whose name contains one of these strings
set -euo pipefail
: "${1:?usage: table.sh DIRECTORY [FILTER...]}"
. "$(dirname "$0")/java.sh"
exec "${java[@]}" io.schism.checkers.linear.LinearizabilityBenchmark "$histories" "${@:2}"
