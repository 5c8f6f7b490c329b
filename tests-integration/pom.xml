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

  <artifactId>distfs-tests-integration</artifactId>
  <name>DistFS tests integration</name>

  <properties>
    <distfs.testForks>2</distfs.testForks>
    <!--
      Processes that live for seconds spend a fifth of a run on compiling what they then hardly use.
      The long forms run with both compilers. To move an AOT cache to a random address and to verify
      its checksum takes a twentieth of a cluster's start; AotCacheIT runs without these options.
    -->
    <distfs.launcherOptions>-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -XX:-VerifySharedSpaces</distfs.launcherOptions>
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
      <groupId>io.distfs</groupId>
      <artifactId>distfs-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-fuse-mount</artifactId>
    </dependency>
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-csi</artifactId>
    </dependency>
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-benchmarks</artifactId>
    </dependency>
    <!-- For the order of the build: the launchers under test run from the assembled jars. -->
    <dependency>
      <groupId>io.distfs</groupId>
      <artifactId>distfs-packaging</artifactId>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.lucene</groupId>
      <artifactId>lucene-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit6</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Tests in simulated time need a JVM with the simulation's options. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>${distfs.excludedTags},simulated</excludedGroups>
            </configuration>
          </execution>
          <execution>
            <id>simulated</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <groups>simulated</groups>
              <argLine>@src/test/resources/simulation/jvm.options -XX:TieredStopAtLevel=1</argLine>
              <reportsDirectory>${project.build.directory}/simulated-reports</reportsDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!--
        `*Test` runs on classes; `*IT` runs the launchers and real mounts, after packaging, in three
        JVMs; LoadLimit leaves one of them to classes that mostly wait. Those tagged `alone` measure time,
        or inject faults of their own.
      -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <jvm>${distfs.root}/scripts/test-jvm/bin/java</jvm>
          <!-- The same on every machine. Backwards, the longest classes begin early, Kubernetes first. -->
          <runOrder>reversealphabetical</runOrder>
          <environmentVariables>
            <!-- Failsafe would derive it from the wrapper. -->
            <JAVA_HOME>${java.home}</JAVA_HOME>
            <DISTFS_JAVA_OPTS>${distfs.launcherOptions}</DISTFS_JAVA_OPTS>
          </environmentVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <groups>${distfs.includedTags}</groups>
              <excludedGroups>${distfs.excludedIntegrationTags},alone</excludedGroups>
              <forkCount>3</forkCount>
              <systemPropertyVariables>
                <distfs.slice>${distfs.rotatingIntegrationTests}</distfs.slice>
              </systemPropertyVariables>
              <reportsDirectory>${project.build.directory}/${distfs.reports}failsafe-reports</reportsDirectory>
            </configuration>
          </execution>
          <execution>
            <id>alone</id>
            <goals>
              <goal>integration-test</goal>
            </goals>
            <configuration>
              <groups>alone &amp; (${distfs.includedTags})</groups>
              <systemPropertyVariables>
                <distfs.slice>${distfs.rotatingIntegrationTests}</distfs.slice>
              </systemPropertyVariables>
              <reportsDirectory>${project.build.directory}/${distfs.reports}alone-reports</reportsDirectory>
            </configuration>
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
        <dependency>
          <groupId>io.distfs</groupId>
          <artifactId>distfs-client</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.distfs</groupId>
          <artifactId>distfs-server</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <!--
      The long forms come after the others, two at a time: most run for a stated time or wait on disks
      and kills. The other tests tagged `full` run among the short ones: see LongTestFilter.
    -->
    <profile>
      <id>long-tests</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>long-forms</id>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
                <configuration>
                  <test>${distfs.longIntegrationForms}</test>
                  <groups>full</groups>
                  <excludedGroups>none</excludedGroups>
                  <environmentVariables combine.self="override">
                    <JAVA_HOME>${java.home}</JAVA_HOME>
                  </environmentVariables>
                  <properties combine.self="override">
                    <configurationParameters>
                      junit.jupiter.execution.timeout.testable.method.default=2 h
                      junit.jupiter.execution.timeout.threaddump.enabled=true
                      junit.jupiter.extensions.autodetection.enabled=true
                    </configurationParameters>
                  </properties>
                  <forkCount>2</forkCount>
                  <reportsDirectory>${project.build.directory}/long-failsafe-reports</reportsDirectory>
                  <summaryFile>${project.build.directory}/long-failsafe-reports/failsafe-summary.xml</summaryFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
