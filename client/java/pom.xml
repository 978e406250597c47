<?xml version="1.0" encoding="UTF-8"?>
<!-- It names no version of a plugin, so that it also builds without a network, with the plugins of any Debian. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <groupId>bellwether</groupId>
  <artifactId>bellwether-client</artifactId>
  <version>0.17.0</version>
  <name>bellwether-client</name>
  <description>Lead from a Java program: one process of a few hosts does the work</description>

  <licenses>
    <license>
      <name>MPL-2.0</name>
    </license>
  </licenses>

  <developers>
    <developer>
      <name>The bellwether developers</name>
    </developer>
  </developers>

  <properties>
    <maven.compiler.source>17</maven.compiler.source>
    <maven.compiler.target>17</maven.compiler.target>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
</project>
