<!-- What distfs-mount logs until its options say otherwise; named by the launcher. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="io.distfs.shared.logging.LineEncoder"/>
  </appender>
  <!-- What these tell is for who looks for a fault; log-level debug has it. -->
  <logger name="com.alipay.sofa.jraft" level="ERROR"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <!-- Of an embedded server: it logs responses that echo the access key. -->
  <logger name="software.amazon" level="OFF"/>
  <root level="INFO">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
