#!/bin/sh
# Prints the linearizability benchmark table.
# usage: table.sh DIRECTORY [FILTER ...]
#   DIRECTORY  holds the benchmark histories; suite.sh generates them if they are missing
#   FILTER     measures only the rows whose name contains one of these strings
set -eu
directory=$(mkdir -p "${1:?usage: table.sh DIRECTORY [FILTER ...]}" && cd "$1" && pwd)
shift
cd "$(dirname "$0")/.."
[ -s "$directory/kv-1m-k1000-p20-stale.jsonl" ] || ../../shared/bench/suite.sh "$directory"
(cd .. && mvn -q -B -o -Dquick -pl checkers -am test-compile)
(cd .. && mvn -q -B -o -Dquick -pl checkers dependency:build-classpath -Dmdep.outputFile="$directory/classpath" -Dmdep.includeScope=test)
exec java ${JAVA_OPTIONS:-} -cp "target/test-classes:target/classes:$(cat "$directory/classpath")" \
    io.schism.checkers.linear.LinearizabilityBenchmark "$directory" "$@"
