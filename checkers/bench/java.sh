# shellcheck shell=bash disable=SC2034
# Sourced by the other scripts. Compiles the checkers and their tests, changes to their directory, and sets:
#   histories  the absolute path of the directory given as the first argument, which is created
#   java       the command that starts a JVM with the test class path and the options in JAVA_OPTIONS
histories=$(mkdir -p "$1" && cd "$1" && pwd)
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit
mvn -q -B -f ../pom.xml -pl checkers -am test-compile \
  dependency:build-classpath -Dmdep.outputFile=target/classpath -Dmdep.includeScope=test >&2
read -ra options <<<"${JAVA_OPTIONS:--Xmx2g}"
java=("${JAVA_HOME:+$JAVA_HOME/bin/}java" "${options[@]}" -cp "target/test-classes:target/classes:$(<target/classpath)")
