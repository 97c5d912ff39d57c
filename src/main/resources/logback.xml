<configuration>
  <!-- Standard output belongs to results (tables, JSON lines); everything that is said about the work goes to standard error. -->
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{24} - %msg%n</pattern>
    </encoder>
  </appender>

  <logger name="laconic" level="INFO"/>
  <logger name="akka" level="WARN"/>
  <!-- They warn about every connection that a leaving member closes. -->
  <logger name="akka.stream.Materializer" level="ERROR"/>
  <logger name="akka.stream.impl.io.TLSActor" level="ERROR"/>

  <!-- Laconic says what a failed connection means for the run. -->
  <logger name="io.netty" level="ERROR"/>

  <!-- Who waits for a cluster hears from Laconic what is wrong. -->
  <logger name="akka.cluster.Cluster" level="OFF"/>
  <logger name="akka.remote.RemoteWatcher" level="ERROR"/>
  <logger name="akka.remote.PhiAccrualFailureDetector" level="ERROR"/>
  <logger name="akka.remote.artery.InboundHandshake" level="ERROR"/>
  <logger name="akka.remote.artery.Association" level="ERROR"/>

  <!-- JGit skips a malformed pattern of .gitignore, as git does, and would log a stack trace. -->
  <logger name="org.eclipse.jgit" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
