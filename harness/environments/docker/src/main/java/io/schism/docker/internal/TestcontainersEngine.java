package io.schism.docker.internal;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.dockerclient.TransportConfig;
import org.testcontainers.shaded.com.github.dockerjava.core.LocalDirectorySSLConfig;
import org.testcontainers.utility.TestcontainersConfiguration;

/** Translates between an {@link EngineAddress} and the configuration of Testcontainers. */
final class TestcontainersEngine {
    private static final String SOURCE = "Testcontainers' configuration";
    private static final String OWN_HOST = "tc.host";

    /** Testcontainers' property for each of Docker's environment variables. The variable takes precedence. */
    private static final Map<String, String> PROPERTIES = Map.of(
            EngineAddress.HOST, "docker.host",
            EngineAddress.TLS_VERIFY, "docker.tls.verify",
            EngineAddress.CERT_PATH, "docker.cert.path");

    private TestcontainersEngine() {}

    /** Returns the engine that Testcontainers tries first because the user has named it. It ignores contexts. */
    static Optional<EngineAddress> configured() {
        TestcontainersConfiguration configuration = TestcontainersConfiguration.getInstance();
        Map<String, String> variables = new HashMap<>();
        PROPERTIES.forEach(
                (variable, property) -> variables.put(variable, configuration.getEnvVarOrUserProperty(property, "")));
        variables.computeIfPresent(EngineAddress.TLS_VERIFY, (name, value) -> value.matches("(?i)1|true") ? "1" : "");
        String host =
                configuration.getUserProperties().getProperty(OWN_HOST, variables.getOrDefault(EngineAddress.HOST, ""));
        if (host.isEmpty()) {
            return Optional.empty();
        }
        variables.put(EngineAddress.HOST, host.replaceFirst("^http://", "tcp://"));
        String source = host.equals(System.getenv(EngineAddress.HOST)) ? EngineAddress.HOST : SOURCE;
        return EngineAddress.named(variables).map(it -> new EngineAddress(it.host(), it.certificates(), source));
    }

    /** Returns the engine that Testcontainers uses, or empty if it finds none. */
    static Optional<EngineAddress> found() {
        try {
            TransportConfig transport = DockerClientFactory.instance().getTransportConfig();
            return Optional.of(new EngineAddress(
                    transport.getDockerHost(),
                    transport.getSslConfig() instanceof LocalDirectorySSLConfig tls
                            ? Optional.of(Path.of(tls.getDockerCertPath()))
                            : Optional.empty(),
                    "found by Testcontainers"));
        } catch (IllegalStateException none) {
            return Optional.empty();
        }
    }

    /** Makes Testcontainers try an engine first. The user's {@code .testcontainers.properties} is not written. */
    static void configure(EngineAddress address) {
        Properties properties = TestcontainersConfiguration.getInstance().getUserProperties();
        Map<String, String> variables = new HashMap<>();
        address.selectIn(variables);
        properties.remove(OWN_HOST);
        PROPERTIES.values().forEach(properties::remove);
        variables.forEach((variable, value) -> properties.setProperty(PROPERTIES.get(variable), value));
    }

    static TransportConfig transport(EngineAddress address) {
        return TransportConfig.builder()
                .dockerHost(address.host())
                .sslConfig(address.certificates()
                        .map(directory -> new LocalDirectorySSLConfig(directory.toString()))
                        .orElse(null))
                .build();
    }
}
