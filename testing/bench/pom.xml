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
  <artifactId>capstan-bench</artifactId>
  <name>Capstan bench: benchmarks and load</name>
  <dependencies>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-client</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-sim</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <!-- For the benchmarks among the tests alone: never shipped. -->
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions><execution><id>default-testCompile</id>
          <configuration>
            <annotationProcessorPaths>
              <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
            </annotationProcessorPaths>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
