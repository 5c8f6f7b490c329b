<!-- What distfs-csi logs; named by the launcher. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="io.distfs.shared.logging.LineEncoder"/>
  </appender>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <logger name="io.grpc" level="ERROR"/>
  <root level="INFO">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
