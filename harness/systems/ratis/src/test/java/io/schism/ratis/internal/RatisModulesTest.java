package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.InputException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RatisModulesTest {
    private static final String DEFAULT_METRICS = "org/apache/ratis/metrics/impl/MetricRegistriesImpl.class";

    /** The only resource of each jar, by the jar's name. */
    private final Map<String, String> jars = new TreeMap<>();

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"3.0.0", "3.1.3", "3.4.0-SNAPSHOT", "10.0.0"})
    void acceptsSupportedAndNewerVersions(String version) throws IOException {
        addModules(version);
        jars.put("ratis-metrics-default-" + version + ".jar", DEFAULT_METRICS);

        assertThat(error()).isEmpty();
    }

    @Test
    void requiresTheDefaultMetricsOfTheSameMinorRelease() throws IOException {
        addModules("3.2.1");
        jars.put("ratis-metrics-default-3.3.0.jar", DEFAULT_METRICS);
        assertThat(error())
                .hasValue("the class path mixes ratis-server 3.2.1 with ratis-metrics-default 3.3.0;"
                        + " add org.apache.ratis:ratis-metrics-default:3.2.2");

        jars.put("ratis-metrics-default-3.2.2.jar", DEFAULT_METRICS);
        assertThat(error()).isEmpty();
    }

    @Test
    void acceptsAnotherImplementationOfMetrics() throws IOException {
        addModules("3.2.1");
        jars.put("ratis-metrics-dropwizard3-3.2.1.jar", "META-INF/services/org.apache.ratis.metrics.MetricRegistries");

        assertThat(error()).isEmpty();
    }

    @Test
    void namesTheOldestVersionBeforeAnyMissingModule() throws IOException {
        addModules("2.5.1", "metrics-api");

        assertThat(error()).hasValue("Ratis 2.5.1 is too old for lock-step and real-time tests; use 3.0 or newer");
    }

    @ParameterizedTest
    @CsvSource({"3.1.3, 3.1.3", "3.2.1, 3.2.2"})
    void namesEveryMissingModuleInAVersionThatExists(String version, String metrics) throws IOException {
        addModules(version, "grpc");

        assertThat(error())
                .hasValue("the class path lacks modules that a Ratis cluster needs; add org.apache.ratis:ratis-grpc:"
                        + version + ", org.apache.ratis:ratis-metrics-default:" + metrics);
    }

    @Test
    void namesTheModuleOfAnotherVersion() throws IOException {
        addModules("3.1.3", "grpc");
        addModule("grpc", "3.3.0");
        jars.put("ratis-metrics-default-3.1.3.jar", DEFAULT_METRICS);

        assertThat(error())
                .hasValue("the class path mixes ratis-server 3.1.3 with ratis-grpc 3.3.0;"
                        + " add org.apache.ratis:ratis-grpc:3.1.3");
    }

    @Test
    void comparesOnlyTheModulesThatATestWithoutAClusterUses() throws IOException {
        addModules("3.3.0", "grpc", "common");
        addModule("grpc", "3.1.3");
        assertThat(error(RatisModules::requireForStandalone)).isEmpty();

        addModule("common", "3.1.3");
        assertThat(error(RatisModules::requireForStandalone))
                .hasValue("the class path mixes ratis-server 3.3.0 with ratis-common 3.1.3;"
                        + " add org.apache.ratis:ratis-common:3.3.0");
    }

    private void addModules(String version, String... except) {
        RatisModules.REQUIRED.keySet().stream()
                .filter(module -> !List.of(except).contains(module))
                .forEach(module -> addModule(module, version));
    }

    private void addModule(String module, String version) {
        String marker = Objects.requireNonNull(RatisModules.REQUIRED.get(module));
        jars.put("ratis-" + module + "-" + version + ".jar", marker.replace('.', '/') + ".class");
    }

    private Optional<String> error() throws IOException {
        return error(RatisModules::requireForClusters);
    }

    private Optional<String> error(Consumer<ClassLoader> check) throws IOException {
        List<URL> classPath = new ArrayList<>();
        for (Map.Entry<String, String> jar : jars.entrySet()) {
            Path file = directory.resolve(jar.getKey());
            try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(file))) {
                out.putNextEntry(new JarEntry(jar.getValue()));
            }
            classPath.add(file.toUri().toURL());
        }
        try (URLClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new), null)) {
            check.accept(loader);
            return Optional.empty();
        } catch (InputException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }
}
