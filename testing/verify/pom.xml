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
  <artifactId>capstan-verify</artifactId>
  <name>Capstan verify: real processes under faults, and the verdict</name>
  <dependencies>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-recording</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-client</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-checker</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-json</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-gatewaysim</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>runtime</scope></dependency>
  </dependencies>
</project>
