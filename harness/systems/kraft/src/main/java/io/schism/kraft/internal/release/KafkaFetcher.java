package io.schism.kraft.internal.release;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.ReleaseFetcher;
import io.schism.base.spi.process.SearchPath;
import io.schism.checkers.UsageException;
import io.schism.maven.spi.JarDirectory;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Installs the jars of a Kafka server in Schism's cache, from the user's Maven repositories. Thread-safe. */
public final class KafkaFetcher implements ReleaseFetcher {
    static final String SYSTEM = "kraft";

    private static final String SERVER = "org.apache.kafka:kafka_2.13:";

    /** Kafka's POM names no logger. This one starts fastest, and fits the SLF4J of every supported release. */
    private static final String LOGGER = "org.slf4j:slf4j-simple:1.7.36";

    @Override
    public String system() {
        return SYSTEM;
    }

    @Override
    public Installed fetch(String version, Optional<URI> mirror, Consumer<String> progress) {
        if (!version.matches("\\d+\\.\\d+(\\.\\d+)?")) {
            throw new UsageException(version + " is not a version of Kafka; use one such as " + KafkaRelease.NEWEST);
        }
        KafkaRelease.tooOld(version).ifPresent(reason -> {
            throw new UsageException(reason);
        });
        try {
            String release = KafkaRelease.isVersion(version)
                    ? version
                    : JarDirectory.query(
                            cache(), mirror, maven -> maven.highestVersion(SERVER + "[" + version + ".*]"));
            Path directory = cache().resolve(release);
            if (!Files.isDirectory(directory)) {
                progress.accept("downloading Kafka " + release);
                JarDirectory.install(
                        directory, mirror, maven -> maven.jarsWithDependencies(List.of(SERVER + release, LOGGER), "*"));
            }
            return new Installed(release, directory);
        } catch (IOException e) {
            throw new EnvironmentException(
                    "Kafka " + version + " cannot be downloaded (" + e.getMessage()
                            + "); check the version and ~/.m2/settings.xml, or, without --compose, give --binary an unpacked Kafka",
                    e);
        }
    }

    /** Returns the directory that has a subdirectory for each installed release. */
    static Path cache() {
        return SearchPath.cache(System.getenv()).resolve(SYSTEM).toAbsolutePath();
    }
}
