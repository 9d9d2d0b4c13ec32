ARG JAVA_IMAGE=eclipse-temurin:25-jre
FROM ${JAVA_IMAGE}
COPY target/dependency /app/lib
COPY conf /app/conf
ENV RATIS_EXAMPLE_CONF=/app/conf/conf.properties
WORKDIR /data
ENTRYPOINT ["java", "-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", \
    "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", \
    "-cp", "/app/conf:/app/lib/*", "org.apache.ratis.examples.counter.server.CounterServer"]
