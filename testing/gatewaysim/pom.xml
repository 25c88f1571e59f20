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
  <artifactId>capstan-gatewaysim</artifactId>
  <name>Capstan gatewaysim: the gateways in the simulator</name>
  <dependencies>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-sim</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-dynamo</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-cql</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-etcd</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-redis</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-zookeeper</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-kafka</artifactId></dependency>
  </dependencies>
</project>
