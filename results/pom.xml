<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.schism</groupId>
    <artifactId>schism</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>schism-results</artifactId>
  <description>Run storage, reports and diagrams.</description>

  <properties>
    <schism.test.threads>2</schism.test.threads>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-base</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-checkers</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-nemesis</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-shaded</artifactId>
    </dependency>
    <!-- Charts: inlined into the pages. -->
  </dependencies>
</project>
