<!-- Logs to the console instead of files in the home directory. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d %p %t - %m%n</pattern>
    </encoder>
  </appender>
  <logger name="com.alipay.sofa.jraft" level="INFO"/>
  <root level="ERROR">
    <appender-ref ref="console"/>
  </root>
</configuration>
