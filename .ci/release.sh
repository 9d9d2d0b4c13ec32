# Builds a release, unpacks its Maven repository into $work/maven-repository, and makes mvn use it. $work is a temporary
# directory, which is deleted when the script that sources this file exits.
# shellcheck shell=bash
work=$(mktemp -d)
artifacts=~/.m2/repository/io/schism
cleanup() {
  wait
  rm -rf "$artifacts"
  if [ -d "$work/installed" ]; then mv "$work/installed" "$artifacts"; fi
  rm -rf "$work"
}
# Maven never downloads a release again, so artifacts that are already installed would hide the deployed ones.
if [ -d "$artifacts" ]; then mv "$artifacts" "$work/installed"; fi
trap cleanup EXIT
scripts/release -q -Dmaven.javadoc.skip
tar -xzf target/release/schism-*-maven-repository.tar.gz -C "$work"

cat >"$work/settings.xml" <<XML
<settings>
  <profiles><profile>
    <id>deployed</id>
    <repositories><repository><id>deployed</id><url>file://$work/maven-repository</url></repository></repositories>
  </profile></profiles>
  <activeProfiles><activeProfile>deployed</activeProfile></activeProfiles>
</settings>
XML
# Global settings, so that the user's own settings still apply.
mvn() {
  MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" command mvn -gs "$work/settings.xml" "$@"
}
