<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.capstan</groupId>
    <artifactId>capstan-parent</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>capstan-sql-engine</artifactId>
  <name>Capstan sql-engine: tables, schema changes, routines and sessions</name>
  <dependencies>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-sql-query</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-checker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
  </dependencies>
  <build><plugins>
    <!-- The acceptance tests run the differential tests against a node. -->
    <plugin><artifactId>maven-jar-plugin</artifactId>
      <executions><execution><goals><goal>test-jar</goal></goals>
        <configuration><includes><include>io/capstan/sql/differential/**</include></includes></configuration>
      </execution></executions></plugin>
  </plugins></build>
</project>
