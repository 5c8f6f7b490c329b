<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No module: scripts/image.bash runs it and sets image.*. Without a parent, Jib adds no jars of its own. -->
  <groupId>io.distfs</groupId>
  <artifactId>distfs-image</artifactId>
  <version>1</version>

  <build>
    <directory>${image.work}</directory>
    <plugins>
      <plugin>
        <groupId>com.google.cloud.tools</groupId>
        <artifactId>jib-maven-plugin</artifactId>
        <version>3.5.4</version>
        <configuration>
          <from>
            <image>${image.base}</image>
            <platforms>
              <platform>
                <os>linux</os>
                <architecture>${image.architecture}</architecture>
              </platform>
            </platforms>
          </from>
          <to>
            <image>${image.reference}</image>
          </to>
          <container>
            <format>OCI</format>
            <!-- That of the jars during the training, or the JVM would ignore the AOT caches. -->
            <filesModificationTime>${image.time}</filesModificationTime>
            <entrypoint>INHERIT</entrypoint>
            <args>
              <arg>distfs</arg>
              <arg>--help</arg>
            </args>
            <environment>
              <PATH>/usr/lib/distfs/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin</PATH>
              <!-- An archive would be written at each exit, and lost with the container. -->
              <DISTFS_CLASS_ARCHIVE>off</DISTFS_CLASS_ARCHIVE>
              <!-- A restarted server keeps its name, but not its address. -->
              <DISTFS_JAVA_OPTS>-Dsun.net.inetaddr.ttl=2 -Dsun.net.inetaddr.negative.ttl=1</DISTFS_JAVA_OPTS>
            </environment>
          </container>
          <extraDirectories>
            <paths>
              <path>
                <from>${image.tree}</from>
                <into>/usr/lib/distfs</into>
              </path>
              <path>
                <from>${image.tree}/etc/distfs</from>
                <into>/etc/distfs</into>
              </path>
            </paths>
            <!-- Jib keeps neither modes nor symlinks. -->
            <permissions>
              <permission>
                <file>/usr/lib/distfs/{bin/*,runtime/bin/*,runtime/lib/jspawnhelper}</file>
                <mode>755</mode>
              </permission>
            </permissions>
          </extraDirectories>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
