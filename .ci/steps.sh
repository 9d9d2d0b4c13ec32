# The steps of .ci/run and .ci/full. A step is a function step_NAME, which runs in a subshell.
# shellcheck shell=bash

# shellcheck disable=SC2034 # read by .ci/run and .ci/full
quick_steps=(verify install lint etcd released smoke)

# Optional tools of the test suite: each program and the Debian package that provides it.
optional_tools=(
  etcd:etcd-server etcdctl:etcd-client prometheus:prometheus
  sshd:openssh-server sudo:sudo
  ip:iproute2 nft:nftables iptables:iptables
  dockerd:docker.io docker:docker.io
  chromium:chromium
  x86_64-linux-gnu-as:binutils aarch64-linux-gnu-as:binutils-aarch64-linux-gnu
  ps:procps perl:perl fusermount3:fuse3
  python3:python3 node:nodejs
  npm:npm shellcheck:shellcheck
)

logs=target/ci
# Programs that Debian lacks, or has in versions that are too old, come from conda-forge and are kept here.
conda=${XDG_CACHE_HOME:-$HOME/.cache}/schism-ci
export PATH=$PATH:/usr/sbin:/sbin

# The supported JDKs that are installed, oldest first.
mapfile -t jdks < <(
  for jdk in "${JAVA_HOME:-}" "$(dirname "$(dirname "$(readlink -f "$(command -v javac)")")")" /usr/lib/jvm/*; do
    if [ -x "$jdk/bin/javac" ] && [ -f "$jdk/release" ]; then
      echo "$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$jdk/release") $jdk"
    fi
  done | sort -V | awk '$1 + 0 >= 25' | cut -d' ' -f2-
)
: "${jdks[0]:?no JDK 25 or newer is installed}"
export JAVA_HOME=${jdks[-1]}
PATH=$JAVA_HOME/bin:$PATH

# Builds everything, and runs the static analysis and the unit tests. Later steps reuse the classes.
step_verify() {
  local status=0 options=(-Panalysis -Dmaven.compiler.failOnWarning=false)
  rm -rf {*,shaded/*,harness/*,harness/*/*,harness/*/*/*}/target # the analysis sees only what is compiled
  if [ -d ../shared/corpus ]; then options+=(-Dschism.corpus=../shared/corpus); fi
  on_bare_machine mvn_verify "-Dschism.test.jvm=-Xmx2g -Duser.home=$work/home" "${options[@]}" || status=1
  if compgen -G 'harness/distribution/target/lib/*.jar' >/dev/null; then
    touch harness/distribution/target/.built # or ./schism would build again
  fi
  if sed -nE 's/^\[WARNING\] (.*\.(java|class)\b)/ci: FAILED \1/p' "$work/maven.log" | grep .; then status=1; fi
  has python3 || install_packages python3
  .ci/results surefire || status=1
  return $status
}

step_install() {
  local tool packages=()
  for tool in "${optional_tools[@]}"; do
    has "${tool%:*}" || packages+=("${tool#*:}")
  done
  if [ ${#packages[@]} -gt 0 ]; then install_packages "${packages[@]}"; fi
  # From Debian 13 on, Docker's client has a package of its own.
  has docker || install_packages docker-cli
  install_from_conda compose docker-compose=5
}

step_lint() {
  local status=0
  scripts/lint || status=1
  # step_verify checks the format of all other modules.
  mvn spotless:check -B -q -Pit -pl harness/it || status=1
  has actionlint || install_from_conda actionlint actionlint
  PATH=$PATH:$conda/actionlint/bin
  if has actionlint; then
    .ci/lint-workflows || status=1
  else
    echo "ci: there is no actionlint to check the workflows with"
  fi
  return $status
}

# Finishes what start_etcd_build began. Go's cache keeps the packages that were compiled by then.
step_etcd() {
  stop_etcd_build
  if has go; then .ci/fetch-etcd 3.7; else echo "ci: there is no Go to build etcd 3.7 with"; fi
}

# Opens the files that released builds have stored.
step_released() {
  local check=../shared/released/check
  if [ ! -x $check ]; then
    echo "ci: there is no $check to open the files of released builds with"
  elif has go; then
    $check ./schism
  else
    $check ./schism --no-cluster
  fi
}

step_smoke() {
  PATH=$PATH:$conda/compose/bin
  integration_tests smoke
}

# Installs what only the steps of .ci/full need.
step_fetch() {
  local status=0
  if has go; then
    .ci/fetch-etcd 3.5 3.6 || status=1
    .ci/fetch-kine 0.17.8 || status=1
    # Debian's NATS has no sync_interval.
    [ -x "$conda/nats/nats-server" ] ||
      GOBIN=$conda/nats CGO_ENABLED=0 go install github.com/nats-io/nats-server/v2@v2.12.1 || status=1
  elif ! compgen -G "${SCHISM_ETCD_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/schism/etcd}/3.5.*/etcd" >/dev/null; then
    .ci/fetch-etcd trixie || .ci/fetch-etcd sid || status=1
  fi
  ./schism fetch jetcd 0.8.2 || status=1
  # The cluster of the tests is made for Kubernetes 1.34.
  has kube-apiserver || install_from_conda kubernetes kubernetes-server=1.34 kubernetes-client=1.34 || status=1
  # PostgreSQL and Redis go into the images of examples.
  install_from_conda stores postgresql=18 redis-server=8 || status=1
  return $status
}

step_integration() {
  PATH=$PATH:$conda/kubernetes/bin:$conda/compose/bin:$conda/stores/bin:$conda/nats
  integration_tests '!smoke'
}

# Runs the tests that use a browser again, with Firefox instead of Chromium.
step_firefox() {
  local tests
  has firefox || install_packages firefox-esr
  tests=$(grep -rlF --include='*IT.java' 'new Browser()' harness/it/src | xargs basename -s .java | paste -sd,)
  integration_tests '!soak' -Dschism.browser=firefox "-Dit.test=$tests" -Dfailsafe.failIfNoSpecifiedTests=false
}

step_readme() {
  unset LANG "${!LC_@}"
  if has go; then .ci/readme; else echo "ci: the README's commands need the releases that only Go can build"; fi
}

step_environments() {
  .ci/environments "$JAVA_HOME"
}

step_outside() {
  has gradle || install_from_conda gradle gradle=9
  PATH=$PATH:$conda/gradle/bin
  start_docker
  PATH=$PATH:$conda/compose/bin .ci/outside
}

step_versions() {
  has gradle || install_from_conda gradle gradle=9
  PATH=$PATH:$conda/gradle/bin
  .ci/versions
}

step_image() {
  start_docker
  .ci/image
}

has() {
  command -v "$1" >/dev/null 2>&1
}

# mvn_verify OPTION…: builds and tests every module, whatever fails in the others. A failed test does not fail this
# function, so call .ci/results afterwards.
mvn_verify() {
  mvn verify -B --no-transfer-progress --fail-never -Dmaven.test.failure.ignore \
    -Djunit.jupiter.execution.timeout.default=10m "$@" 2>&1 | tee "$work/maven.log"
  echo # Maven's output ends with an escape sequence instead of a line break
  if ! grep -q '^\[INFO\] BUILD SUCCESS' "$work/maven.log"; then
    sed -n 's/^\[ERROR\] \(Failed to execute goal\)/ci: FAILED \1/p' "$work/maven.log" | cut -c 1-400
    return 1
  fi
}

# on_bare_machine COMMAND…: runs with an empty home, a PATH without the optional tools, and no locale or other
# variables, as under "env -i". Maven keeps its options, its settings and its repository.
on_bare_machine() (
  mkdir -p "$work"/{bin,home}
  IFS=: read -ra directories <<<"$PATH"
  for directory in "${directories[@]}"; do
    ln -s "$directory"/* "$work/bin/" 2>/dev/null || true # the first program with a name wins, as on the PATH
  done
  for tool in "${optional_tools[@]}"; do
    rm -f "$work/bin/${tool%:*}"
  done
  # shellcheck disable=SC2046 # variable names have no spaces
  export -n $(compgen -e | grep -vxE 'JAVA_HOME|MAVEN_OPTS')
  # A running local Docker daemon would be found through its socket; an unreachable one is rejected.
  if [ -S /var/run/docker.sock ]; then export DOCKER_HOST=tcp://127.0.0.1:1; fi
  echo "ci: using $JAVA_HOME"
  HOME=$work/home PATH=$work/bin "$@"
)

# integration_tests TAG_EXPRESSION [MAVEN_OPTION…]
integration_tests() {
  local status=0 profiles=it
  if [ -e harness/distribution/target/.built ]; then profiles+=,keep-shaded; fi
  start_docker
  rm -rf {*,harness/*,harness/*/*,harness/*/*/*}/target/failsafe-reports # reports of earlier steps must not count
  # Most modules have one or two integration tests that mostly wait, so test two modules at a time. harness/it comes
  # last and runs alone.
  mvn_verify "-P$profiles" -DskipUnitTests "-Dgroups=$1" -T2 "${@:2}" || status=1
  .ci/results failsafe || status=1
  return $status
}

install_packages() {
  echo "ci: installing $*"
  apt-get update -q >/dev/null
  DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "$@" >"$work/apt.log" 2>&1 || {
    tail -n 20 "$work/apt.log"
    return 1
  }
}

# install_from_conda NAME PACKAGE…: installs into $conda/NAME, unless these packages are there. Does nothing without
# micromamba; .ci/results then lets the tests be skipped.
install_from_conda() {
  local prefix=$conda/$1
  shift
  if ! has micromamba || [ "$(cat "$prefix/.packages" 2>/dev/null)" = "$*" ]; then return 0; fi
  echo "ci: installing $*"
  rm -rf "$prefix"
  micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$@" && echo "$*" >"$prefix/.packages"
}

# Installing a package starts no service here.
start_docker() {
  if docker info >/dev/null 2>&1; then return; fi
  dockerd >"$logs/dockerd.log" 2>&1 </dev/null &
  echo $! >"$work/dockerd.pid"
  for _ in $(seq 120); do
    if docker info >/dev/null 2>&1; then return; fi
    sleep 0.5
  done
  tail -n 20 "$logs/dockerd.log"
  echo "ci: FAILED: the Docker engine did not start"
  return 1
}

stop_docker() {
  local pid
  pid=$(cat "$work/dockerd.pid" 2>/dev/null) && kill "$pid" 2>/dev/null || return 0
  timeout 30 tail --pid "$pid" -f /dev/null || true
}

# Builds etcd in the background, with the CPU time that the steps before step_etcd leave idle.
start_etcd_build() {
  has go || return 0
  set -m # use a process group, so that stop_etcd_build also ends the compilers
  nice -n 19 .ci/fetch-etcd 3.7 >/dev/null 2>&1 </dev/null &
  echo $! >"$work/etcd-build.pid"
  disown
  set +m
}

stop_etcd_build() {
  if [ -f "$work/etcd-build.pid" ]; then
    kill -- "-$(cat "$work/etcd-build.pid")" 2>/dev/null || true
    rm "$work/etcd-build.pid"
  fi
}

# row NAME SECONDS TOTAL_SECONDS RESULT
row() {
  printf 'ci: %-12s %3d:%02d %3d:%02d  %s\n' "$1" $(($2 / 60)) $(($2 % 60)) $(($3 / 60)) $(($3 % 60)) "$4"
}

# Prints the failures and the table of times, also after an interruption.
finish() {
  stop_etcd_build
  stop_docker
  rm -rf "$work"
  echo
  for step in "${failed[@]}"; do
    echo "ci: $step failed; see $logs/$step.log"
    grep '^ci: FAILED' "$logs/$step.log" || tail -n 15 "$logs/$step.log"
    echo
  done
  printf 'ci: %-12s %6s %6s\n' step time total
  printf '%s\n' "${table[@]}"
}

# run_steps [STEP…]: runs the named steps, or all of $steps. Continues after a step that fails, and fails at the end.
run_steps() {
  local step start status
  # shellcheck disable=SC2154 # set by .ci/run and .ci/full
  [ $# -gt 0 ] || set -- "${steps[@]}"
  for step; do
    [[ " ${steps[*]} " = *" $step "* ]] || { echo "usage: $0 [STEP…], where the steps are: ${steps[*]}" >&2 && exit 64; }
  done
  table=() failed=() work=$(mktemp -d)
  trap finish EXIT
  chmod 755 "$work" # some tests act as another user, who needs the bare machine's programs too
  mkdir -p $logs
  if [[ " $* " = *" etcd "* ]]; then start_etcd_build; fi

  for step; do
    start=$SECONDS
    printf 'ci: %d:%02d %s\n' $((start / 60)) $((start % 60)) "$step"
    # Not written as a condition, inside which "set -e" would have no effect.
    set +e
    (
      set -e
      "step_$step"
    ) 2>&1 </dev/null | tee "$logs/$step.log"
    status=$?
    set -e
    [ $status = 0 ] || failed+=("$step")
    table+=("$(row "$step" $((SECONDS - start)) $SECONDS "$([ $status = 0 ] && echo passed || echo FAILED)")")
  done
  [ ${#failed[@]} = 0 ]
}
