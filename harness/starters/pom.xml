<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.schism</groupId>
    <artifactId>schism-harness</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>schism-starters</artifactId>
  <packaging>pom</packaging>
  <description>One dependency for each kind of user. A starter has no code, and only gathers modules.</description>

  <modules>
    <module>base</module>
    <module>etcd</module>
    <module>ratis</module>
    <module>sofajraft</module>
  </modules>
</project>
