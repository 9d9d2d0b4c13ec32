<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.schism</groupId>
    <artifactId>schism-lock-step-parent</artifactId>
    <version>0.2.0</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>schism-etcd-driver</artifactId>
  <description>Runs etcd in lock-step.</description>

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
      <artifactId>schism-workloads</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-lock-step</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-etcd</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-shaded-grpc</artifactId>
    </dependency>
  </dependencies>
</project>
