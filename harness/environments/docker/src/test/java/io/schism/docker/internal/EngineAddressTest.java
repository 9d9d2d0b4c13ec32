package io.schism.docker.internal;

import static io.schism.docker.internal.StandInEngine.createContext;
import static io.schism.docker.internal.StandInEngine.useContext;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.EnvironmentException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineAddressTest {
    @TempDir
    Path config;

    @ParameterizedTest
    @CsvSource({
        "'',          '',      '',      ''",
        "'',          '',      default, ''",
        "'',          '',      a,       unix:///a",
        "'',          b,       a,       unix:///b",
        "'',          default, a,       ''",
        "unix:///h,   b,       a,       unix:///h",
        "unix:///h,   missing, missing, unix:///h",
        "127.0.0.1:9, '',      '',      tcp://127.0.0.1:9",
        "tcp://127.0.0.1, '',  '',      tcp://127.0.0.1:2375"
    })
    void choosesAsDockerDoes(String host, String context, String current, String expected) throws Exception {
        createContext(config, "a", "unix:///a");
        createContext(config, "b", "unix:///b");
        useContext(config, current);

        assertThat(named(Map.of("DOCKER_HOST", host, "DOCKER_CONTEXT", context))
                        .map(address -> address.host().toString())
                        .orElse(""))
                .isEqualTo(expected);
    }

    @Test
    void findsConfigurationInHomeDirectory() throws Exception {
        createContext(config.resolve(".docker"), "a", "unix:///a");
        useContext(config.resolve(".docker"), "a");

        assertThat(EngineAddress.named(Map.of("HOME", config.toString())).orElseThrow())
                .hasToString("unix:///a (Docker context a)");
    }

    @Test
    void neverTakesDefaultEngineInPlaceOfUnreadableContext() throws IOException {
        useContext(config, "gone");
        assertThatThrownBy(() -> named(Map.of())).hasMessageContaining("Docker context gone does not exist");

        Files.writeString(config.resolve("config.json"), "{\"currentContext\":");
        assertThatThrownBy(() -> named(Map.of())).hasMessageContaining("config.json");
    }

    @ParameterizedTest
    @CsvSource({"ssh://operator@localhost, ssh -L", "tcp://a b, unix:///PATH", "unix://, unix:///PATH", "fd://3, tcp://"
    })
    void rejectsUnusableAddress(String address, String hint) {
        assertThatThrownBy(() -> named(Map.of("DOCKER_HOST", address)))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContainingAll("DOCKER_HOST", address, hint);
    }

    @Test
    void givesCommandsTheCertificatesOfTheContextAndNoOthers() throws Exception {
        Path tls = Files.createDirectories(createContext(config, "a", "tcp://127.0.0.1:9"));
        useContext(config, "a");
        assertThatThrownBy(() -> named(Map.of())).hasMessageContaining("uses TLS");
        for (String file : List.of("ca.pem", "cert.pem", "key.pem")) {
            Files.createFile(tls.resolve(file));
        }
        Map<String, String> variables = new HashMap<>(Map.of("DOCKER_CONTEXT", "a", "DOCKER_CERT_PATH", "/other"));

        named(variables).orElseThrow().selectIn(variables);
        assertThat(variables)
                .isEqualTo(Map.of(
                        "DOCKER_HOST",
                        "tcp://127.0.0.1:9",
                        "DOCKER_TLS_VERIFY",
                        "1",
                        "DOCKER_CERT_PATH",
                        tls.toString()));

        named(Map.of("DOCKER_HOST", "tcp://127.0.0.1:8")).orElseThrow().selectIn(variables);
        assertThat(variables).isEqualTo(Map.of("DOCKER_HOST", "tcp://127.0.0.1:8"));
    }

    @Test
    void printsTheAnswerOfAnEngineThatFails() {
        try (StandInEngine engine = new StandInEngine()) {
            engine.fail("client version is too old");

            assertThatThrownBy(engine::connect)
                    .isInstanceOf(EnvironmentException.class)
                    .hasMessageContainingAll(engine.host(), "client version is too old")
                    .hasMessageNotContainingAny("install", "\n");
        }
    }

    @Test
    void saysThatSocketIsMissing() {
        assertThatThrownBy(() -> connect(config.resolve("absent.sock")))
                .hasMessageContainingAll("no container engine is at", "absent.sock");
    }

    @Test
    void saysThatUserMayNotOpenSocket() throws IOException {
        Path socket = Files.createFile(config.resolve("closed.sock"));
        EngineAddress address = named(Map.of("DOCKER_HOST", "unix://" + socket)).orElseThrow();

        assertThat(address.socketProblem(path -> false).orElseThrow())
                .contains("may not open", "closed.sock", "group")
                .doesNotContain("install");
        assertThat(address.socketProblem(path -> true)).isEmpty();
    }

    private DockerEngine connect(Path socket) {
        return DockerEngine.connect(
                named(Map.of("DOCKER_HOST", "unix://" + socket)).orElseThrow());
    }

    private Optional<EngineAddress> named(Map<String, String> variables) {
        Map<String, String> all = new HashMap<>(variables);
        all.put("DOCKER_CONFIG", config.toString());
        return EngineAddress.named(all);
    }
}
