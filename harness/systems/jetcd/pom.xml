<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.schism</groupId>
    <artifactId>schism-harness</artifactId>
    <version>0.2.0</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>schism-jetcd</artifactId>
  <description>The adapter for jetcd, compiled against the oldest release that it runs on. The harness loads it in an isolated class loader.</description>

  <properties>
    <!-- Do not upgrade: this release retries writes automatically, which is the bug under test. -->
    <buggy-jetcd.version>0.8.2</buggy-jetcd.version>
    <!-- The versions that it runs with, as pinned in jetcd-0.8.2.sha256. -->
    <grpc.version>1.64.0</grpc.version>
    <netty.version>4.1.141.Final</netty.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <!-- Overrides the newer version that the parent POM manages. -->
        <groupId>io.etcd</groupId>
        <artifactId>jetcd-grpc</artifactId>
        <version>${buggy-jetcd.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <!-- Provided by the harness's class loader, so that these classes are not loaded twice. -->
      <groupId>io.schism</groupId>
      <artifactId>schism-workloads</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>${buggy-jetcd.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <!-- gRPC classes use these annotations; the compiler warns if they are missing. -->
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
