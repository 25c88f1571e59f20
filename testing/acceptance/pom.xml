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
  <artifactId>capstan-acceptance</artifactId>
  <name>Capstan acceptance: tests of the whole product, its architecture and its manual</name>
  <dependencies>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-junit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>${hikari.version}</version><scope>test</scope><exclusions><exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-core</artifactId><version>${hibernate.version}</version><scope>test</scope><exclusions><exclusion><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId></exclusion></exclusions></dependency>
    <!-- Only for the script axe.min.js in it. It has the MPL, so no package may contain it. -->
    <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>selenium</artifactId><version>4.14.1</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.capstan</groupId><artifactId>capstan-sql-engine</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>${japicmp.version}</version><scope>test</scope>
      <exclusions>
        <exclusion><groupId>org.glassfish.jaxb</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>jakarta.xml.bind</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>jakarta.activation</groupId><artifactId>*</artifactId></exclusion>
      </exclusions></dependency>
  </dependencies>
  <profiles>
    <!-- Warnings as errors, Error Prone and NullAway, for the sources and tests of all modules. One compiler reads them all,
         because Maven would load the checks anew for each module. It runs here, where their libraries are. -->
    <profile>
      <id>lint</id>
      <properties><lint.modules>*/*</lint.modules><spring-boot.version>4.2.1</spring-boot.version><spring.version>7.1.1</spring.version></properties>
      <dependencies>
        <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><scope>test</scope></dependency>
        <!-- What examples/spring-boot imports. It is no module, so that users can copy it. -->
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot</artifactId><version>${spring-boot.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><version>${spring-boot.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-test</artifactId><version>${spring-boot.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>org.springframework</groupId><artifactId>spring-context</artifactId><version>${spring.version}</version><scope>test</scope><exclusions><exclusion><groupId>io.micrometer</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>org.springframework</groupId><artifactId>spring-tx</artifactId><version>${spring.version}</version><scope>test</scope><exclusions><exclusion><groupId>io.micrometer</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      </dependencies>
      <build><plugins><plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions><execution><id>lint</id><goals><goal>testCompile</goal></goals>
          <configuration>
            <skip>false</skip>
            <fork>true</fork>
            <compileSourceRoots><root>${project.basedir}/../..</root></compileSourceRoots>
            <testIncludes><include>${lint.modules}/src/*/java/**/*.java</include></testIncludes>
            <outputDirectory>${project.build.directory}/lint</outputDirectory>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-classfile,-path</arg>
              <arg>-Werror</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <arg>--should-stop=ifNoError=FLOW</arg>
              <!-- That file turns off the checks for libraries that no module uses, a paragraph for each. They cannot find
                   anything here, but look at every call. Remove a paragraph when a module begins to use its library. -->
              <arg>-Xplugin:ErrorProne @unused-lint-checks.txt -Xep:AnnotateFormatMethod:OFF -Xep:JdkObsolete:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:UnnamedVariable:OFF -Xep:InlineMeSuggester:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
              <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
              <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
              <arg>-J--sun-misc-unsafe-memory-access=allow</arg>
              <!-- These save processor time, as in scripts/build.sh. -->
              <arg>-J${jvm.pages}</arg><arg>-J-Xms2500m</arg><arg>-J-XX:+UseSerialGC</arg><arg>-J-XX:+UseCompactObjectHeaders</arg><arg>-J-XX:MetaspaceSize=256m</arg>
              <arg>-J-XX:FreqInlineSize=50</arg><arg>-J-XX:InlineSmallCode=600</arg><arg>-J-XX:Tier3DelayOn=1</arg><arg>-J-XX:Tier3DelayOff=0</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
              <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
            </annotationProcessorPaths>
          </configuration>
        </execution></executions>
      </plugin></plugins></build>
    </profile>
  </profiles>
</project>
