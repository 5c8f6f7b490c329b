<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.distfs</groupId>
    <artifactId>distfs</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>distfs-packaging</artifactId>
  <packaging>pom</packaging>
  <name>DistFS packaging</name>

  <properties>
    <!-- gRPC and what it needs: kept off the class path of all programs but distfs-csi. -->
    <distfs.grpcGroups>io.grpc,io.perfmark,com.google.guava,com.google.code,com.google.j2objc,org.codehaus.mojo</distfs.grpcGroups>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-fuse-mount</artifactId>
    </dependency>
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-cli</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <!-- -DskipCsi omits the Kubernetes driver, and with it the download of gRPC and protoc. -->
    <profile>
      <id>csi</id>
      <activation>
        <property>
          <name>!skipCsi</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.distfs</groupId>
          <artifactId>distfs-csi</artifactId>
        </dependency>
      </dependencies>
    </profile>
  </profiles>

  <build>
    <plugins>
      <!-- Emptied first: a jar of an older version left behind would shadow the new one. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>empty-distribution</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${distfs.root}/target/distfs</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>assemble-lib</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>${distfs.grpcGroups}</excludeGroupIds>
              <outputDirectory>${distfs.root}/target/distfs/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>assemble-grpc</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeGroupIds>${distfs.grpcGroups}</includeGroupIds>
              <outputDirectory>${distfs.root}/target/distfs/lib/grpc</outputDirectory>
            </configuration>
          </execution>
          <!-- Mapped from here by the launchers; else each start unpacks it into /tmp. -->
          <execution>
            <id>assemble-native</id>
            <phase>package</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>rocksdbjni</includeArtifactIds>
              <includes>librocksdbjni-linux64.so,librocksdbjni-linux-aarch64.so</includes>
              <outputDirectory>${distfs.root}/target/distfs/native</outputDirectory>
              <markersDirectory>${project.build.directory}/unpacked</markersDirectory>
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- What is shipped may only be under these; a new dependency shows here first. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>allowed-licences</id>
            <phase>verify</phase>
            <goals>
              <goal>add-third-party</goal>
            </goals>
            <configuration>
              <acceptPomPackaging>true</acceptPomPackaging>
              <includedScopes>compile,runtime</includedScopes>
              <excludedGroups>io\.distfs</excludedGroups>
              <outputDirectory>${project.build.directory}/licences</outputDirectory>
              <failOnMissing>true</failOnMissing>
              <failOnBlacklist>true</failOnBlacklist>
              <!-- One name for the many spellings in the poms. -->
              <licenseMerges>
                <licenseMerge>Apache-2.0|Apache 2|Apache 2.0|Apache License 2.0|Apache License, Version 2.0|The Apache License, Version 2.0|The Apache Software License, Version 2.0|The Apache Software License, version 2.0</licenseMerge>
                <licenseMerge>MIT|MIT License|MIT license|The MIT License (MIT)</licenseMerge>
                <licenseMerge>EPL-2.0|Eclipse Public License - v 2.0</licenseMerge>
              </licenseMerges>
              <!-- Of several licences of one library, one of these is enough. -->
              <includedLicenses>
                <includedLicense>Apache-2.0</includedLicense>
                <includedLicense>BSD-2-Clause</includedLicense>
                <includedLicense>BSD-3-Clause</includedLicense>
                <includedLicense>EPL-2.0</includedLicense>
                <includedLicense>MIT</includedLicense>
                <includedLicense>MIT-0</includedLicense>
              </includedLicenses>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
