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

  <artifactId>distfs-client</artifactId>
  <name>DistFS client</name>

  <properties>
    <distfs.testForks>2</distfs.testForks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-shared</artifactId>
    </dependency>
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-rules</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The fakes and models in src/test are fixtures of other modules' tests too. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Where tests are not even compiled there are no fixtures to depend on. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.distfs</groupId>
          <artifactId>distfs-shared</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.distfs</groupId>
          <artifactId>distfs-rules</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
