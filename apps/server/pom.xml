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
  <artifactId>capstan-server</artifactId>
  <name>Capstan server: the real world</name>
  <dependencies>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-node</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-client</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-sqlstore</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-saga</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-backup</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-postgres</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-dynamo</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-cql</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-etcd</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-redis</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-zookeeper</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-kafka</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>${slf4j.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
    <!-- of it only plain HTTP/1.1: nothing here is compressed -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId><exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId><exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-trace</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-logs</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId>
      <exclusions><exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-okhttp</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-jdk</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-json</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
  </dependencies>
</project>
