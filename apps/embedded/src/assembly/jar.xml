<?xml version="1.0" encoding="UTF-8"?>
<!-- The module's own classes, and the nodes in the folder that IsolatedNodes reads. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>jar</id>
  <formats><format>jar</format></formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet><directory>${project.build.outputDirectory}</directory><outputDirectory/></fileSet>
  </fileSets>
  <dependencySets>
    <dependencySet>
      <excludes><exclude>org.postgresql:*</exclude><exclude>org.checkerframework:*</exclude></excludes>
      <useProjectArtifact>false</useProjectArtifact>
      <outputDirectory>META-INF/capstan</outputDirectory>
      <unpack>true</unpack>
      <unpackOptions><excludes>
        <exclude>module-info.class</exclude>
        <exclude>%regex[META-INF/(versions/.*|maven/.*|native-image/.*|[^/]*)]</exclude>
        <!-- Native libraries for systems on which Capstan does not run. -->
        <exclude>%regex[librocksdbjni-(win|linux32|linux-(ppc|s390|riscv)).*]</exclude>
        <exclude>%regex[(?!(linux|darwin)/(aarch64|amd64|x86_64)/).*/libzstd-jni.*]</exclude>
        <exclude>%regex[net/jpountz/util/(?!(linux|darwin)/(aarch64|amd64|x86_64)/).*/liblz4-java.*]</exclude>
        <exclude>%regex[org/xerial/snappy/native/(?!(Linux|Mac)/(aarch64|x86_64)).*snappyjava.*]</exclude>
      </excludes></unpackOptions>
    </dependencySet>
    <dependencySet>
      <excludes><exclude>org.postgresql:*</exclude><exclude>org.checkerframework:*</exclude></excludes>
      <useProjectArtifact>false</useProjectArtifact>
      <outputDirectory>META-INF/licenses/${artifact.artifactId}</outputDirectory>
      <unpack>true</unpack>
      <unpackOptions><includes><include>%regex[(META-INF/)?(LICENSE|NOTICE)[^/]*]</include></includes></unpackOptions>
    </dependencySet>
  </dependencySets>
</assembly>
