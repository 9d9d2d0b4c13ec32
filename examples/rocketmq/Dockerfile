ARG JAVA_IMAGE=eclipse-temurin:25-jre
FROM ${JAVA_IMAGE}
COPY target/dependency /app/lib
COPY src/main/resources/rmq.logback.xml /app/conf/
ENV ROCKETMQ_HOME=/app
ENTRYPOINT ["java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", \
    "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", \
    "-cp", "/app/conf:/app/lib/*", "org.apache.rocketmq.controller.ControllerStartup"]
CMD ["-c", "/app/conf/controller.conf"]
