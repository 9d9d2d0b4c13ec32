<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.schism</groupId>
    <artifactId>schism-harness</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>schism-core</artifactId>
  <description>Executes a test run, from starting the cluster to the verdict.</description>

  <dependencies>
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
      <artifactId>schism-results</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-support</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-state-machine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.schism</groupId>
      <artifactId>schism-local</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Later modules wait for these tests, which mostly wait themselves. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <forkCount>2</forkCount>
        </configuration>
      </plugin>
      <!-- The version option reads the version from the manifest. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
        <executions>
          <execution>
            <id>test-classes</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- ./schism builds without tests, in which case the test jars do not exist. -->
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.schism</groupId>
          <artifactId>schism-workloads</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
