#!/usr/bin/env bash
# Generates histories from names such as cas-1m-k1000-p20 or append-100k-g2. GeneratedHistories explains the names.
set -euo pipefail
: "${2:?usage: generate.sh DIRECTORY NAME...}"
. "$(dirname "$0")/java.sh"
exec "${java[@]}" io.schism.checkers.bench.GeneratedHistories "$histories" "${@:2}"
