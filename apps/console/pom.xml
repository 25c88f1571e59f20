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
  <artifactId>capstan-console</artifactId>
  <name>Capstan console: the web console and its fault lab</name>
  <dependencies>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-server</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-recording</artifactId></dependency>
    <!-- The paths in StaticFiles contain these two versions. -->
    <dependency><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>10.28.0</version></dependency>
    <dependency><groupId>org.mvnpm</groupId><artifactId>htm</artifactId><version>3.1.1</version></dependency>
  </dependencies>
</project>
