<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.schism</groupId>
    <artifactId>schism-harness</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>schism-lock-step-parent</artifactId>
  <packaging>pom</packaging>
  <description>Runs clusters one step at a time. The rest of Schism builds and runs without this directory.</description>

  <modules>
    <module>engine</module>
    <module>search</module>
    <module>drivers/etcd</module>
    <module>drivers/ratis</module>
    <module>drivers/sofajraft</module>
  </modules>
</project>
