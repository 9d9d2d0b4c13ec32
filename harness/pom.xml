<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.schism</groupId>
    <artifactId>schism</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>schism-harness</artifactId>
  <packaging>pom</packaging>
  <description>The plug-in API, the core, the command line and the built-in plug-ins.</description>

  <modules>
    <module>api</module>
    <module>application</module>
    <module>libraries/grpc</module>
    <module>libraries/maven</module>
    <module>libraries/wire</module>
    <module>state-machine</module>
    <module>environments/linux</module>
    <module>environments/local</module>
    <module>environments/docker</module>
    <module>environments/ssh</module>
    <module>environments/external</module>
    <module>systems/ratis</module>
    <module>systems/sofajraft</module>
    <module>systems/jetcd</module>
    <module>systems/jetcd-latest</module>
    <module>systems/etcd</module>
    <module>systems/kraft</module>
    <module>systems/maelstrom</module>
    <module>core</module>
    <module>junit</module>
    <module>tools/simulation</module>
    <module>tools/nightly</module>
    <module>tools/tune</module>
    <module>tools/learn</module>
    <module>tools/roles</module>
    <module>tools/maelstrom-cli</module>
    <module>cli</module>
    <module>distribution</module>
    <module>bom</module>
  </modules>

  <profiles>
    <profile>
      <!-- Lock-step is optional: without its directory, everything else still builds. -->
      <id>lock-step</id>
      <activation>
        <file>
          <exists>${basedir}/lock-step/pom.xml</exists>
        </file>
      </activation>
      <modules>
        <module>lock-step</module>
        <!-- The starters include lock-step. -->
        <module>starters</module>
      </modules>
    </profile>
    <profile>
      <!-- This module depends on every plug-in, so the default build leaves it out. -->
      <id>it</id>
      <modules>
        <module>it</module>
      </modules>
    </profile>
  </profiles>
</project>
