<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.schism</groupId>
    <artifactId>schism-starters</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>schism-sofajraft-starter</artifactId>
  <description>Tests a state machine on SOFAJRaft: without a cluster, in lock-step and in real time.</description>

  <dependencies>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-sofajraft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-sofajraft-driver</artifactId>
    </dependency>
  </dependencies>
</project>
