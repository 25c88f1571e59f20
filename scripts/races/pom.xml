<?xml version="1.0" encoding="UTF-8"?>
<!-- The two class paths of scripts/check-races.sh. This is no module of the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.capstan</groupId>
    <artifactId>capstan-parent</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>capstan-races</artifactId>
  <packaging>pom</packaging>
  <profiles>
    <profile>
      <id>fray</id>
      <dependencies>
        <dependency><groupId>org.pastalab.fray</groupId><artifactId>fray-core</artifactId><version>${fray.version}</version></dependency>
        <dependency><groupId>org.pastalab.fray</groupId><artifactId>fray-jvmti-linux-x8664</artifactId><version>${fray.version}</version></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>fray-linker</id>
      <dependencies>
        <dependency><groupId>org.pastalab.fray.instrumentation</groupId><artifactId>fray-instrumentation-jdk</artifactId><version>${fray.version}</version></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
