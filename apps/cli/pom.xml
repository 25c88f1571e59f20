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
  <artifactId>capstan-cli</artifactId>
  <name>Capstan cli: the capstan command</name>
  <dependencies>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-server</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-client</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-checker</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-sim</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-bench</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-verify</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-console</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-backup</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-transfer</artifactId></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-mutation</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <!-- The driver asks for it only at run time, but the linter reads the driver's annotations. -->
    <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory><filtering>true</filtering></resource>
    </resources>
    <plugins>
      <!-- The launcher (./capstan) reads target/classpath to make its build folder. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><id>launch-classpath</id><phase>package</phase><goals><goal>build-classpath</goal></goals>
          <configuration>
            <outputFile>${project.build.directory}/classpath</outputFile>
            <includeScope>runtime</includeScope>
            <pathSeparator>:</pathSeparator>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
