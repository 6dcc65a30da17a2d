<?xml version="1.0" encoding="UTF-8"?>
<!-- For the tests of every module: it reaches them in this module's test jar. -->
<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{24} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.flywaydb.core.internal.database.base.Database" level="ERROR"/>
  <!-- It would warn at each start that H2Driver is not registered, which is intended: only the journal uses that driver. -->
  <logger name="com.zaxxer.hikari.util.DriverDataSource" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>
