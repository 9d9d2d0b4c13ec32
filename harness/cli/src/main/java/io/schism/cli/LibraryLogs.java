package io.schism.cli;

import java.util.List;
import java.util.Properties;

/**
 * Limits what libraries log in the command line's own JVM to errors. It uses system properties, because a resource
 * would also apply to any node that has Schism on its class path.
 */
final class LibraryLogs {
    private static final List<String> SILENCED = List.of(
            // RaftClient logs every failed attempt as an error. The history records the outcome.
            "org.apache.ratis.client",
            // Both copies of docker-java log a stack trace for every closed connection.
            "com.github.dockerjava",
            "org.testcontainers.shaded.com.github.dockerjava",
            // Testcontainers dumps the log of every container that exits at startup, which its fault reports.
            "tc",
            // Testcontainers logs every failed attempt to find a Docker engine. The harness reports that once.
            "org.testcontainers.dockerclient.DockerClientProviderStrategy");

    private LibraryLogs() {}

    /** Sets the levels that the user has not set. */
    static void configure() {
        Properties properties = System.getProperties();
        properties.putIfAbsent("slf4j.internal.verbosity", "ERROR");
        properties.putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "error");
        SILENCED.forEach(logger -> properties.putIfAbsent("org.slf4j.simpleLogger.log." + logger, "off"));
    }
}
