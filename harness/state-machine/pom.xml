<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.schism</groupId>
    <artifactId>schism-harness</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>schism-state-machine</artifactId>
  <description>A key-value state machine and its client, for testing a Raft library.</description>

  <!-- This jar runs inside the nodes under test, so it must not depend on the rest of the harness. -->
  <dependencies>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-checkers</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-workloads</artifactId>
    </dependency>
  </dependencies>
</project>
