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
  <artifactId>capstan-sqlsim</artifactId>
  <name>Capstan SQL sim: SQL sessions in the simulated world</name>
  <dependencies>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-sim</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-sqlstore</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-saga</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-backup</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-kafka</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
