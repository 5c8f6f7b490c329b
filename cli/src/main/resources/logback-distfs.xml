<!-- What the distfs command logs: only what the user must know. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>distfs: %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.distfs.shared.transport.ServerTrust" level="WARN"/>
  <root level="ERROR">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
