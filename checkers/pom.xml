<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.schism</groupId>
    <artifactId>schism</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>schism-checkers</artifactId>
  <description>Consistency checkers for recorded histories. Usable without the rest of Schism.</description>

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
      <artifactId>schism-shaded</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Checkers in other modules are tested with the same fixtures. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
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
      <id>soak</id>
      <build>
        <plugins>
          <!-- With -Pit,soak, runs the randomized tests in full; see Trials. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <includes>
                <include>**/*Test.java</include>
              </includes>
              <groups>randomized</groups>
              <!-- These tests compute for minutes, so they keep the optimizing compiler. -->
              <argLine>-XX:+UseSerialGC ${schism.test.jvm}</argLine>
              <systemPropertyVariables>
                <schism.trials>all</schism.trials>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
