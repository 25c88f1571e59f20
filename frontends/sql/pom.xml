<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.capstan</groupId>
    <artifactId>capstan-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>capstan-sql</artifactId>
  <name>Capstan sql: parser, types, planner, tables and sessions</name>
  <dependencies>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-core</artifactId></dependency>
    <!-- Indexes store its sort keys, so another version is another stored format. -->
    <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId><version>${icu.version}</version></dependency>
    <!-- Only for its Snowball stemmers and stop words, which need nothing else of Lucene. -->
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><version>${lucene.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-checker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
  </dependencies>
</project>
