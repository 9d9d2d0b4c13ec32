package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.spi.console.ExitCode;
import io.schism.docker.internal.StandInEngine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks which of two engines a JVM contacts. One is that of the current Docker context. */
@Timeout(120)
class EngineChoiceIT {
    enum Jvm {
        COMMAND,
        /** A JVM that the launcher has not started, such as that of a JUnit test. */
        GUEST
    }

    @TempDir
    Path home;

    private final StandInEngine ofContext = new StandInEngine();
    private final StandInEngine other = new StandInEngine();

    @BeforeEach
    void useContext() throws Exception {
        StandInEngine.createContext(home, "disposable", ofContext.host());
        StandInEngine.useContext(home, "disposable");
    }

    @AfterEach
    void stopEngines() {
        ofContext.close();
        other.close();
    }

    @ParameterizedTest
    @EnumSource
    void followsContextAndWritesNoConfiguration(Jvm jvm) throws Exception {
        assertThat(listImages(jvm, "").exit()).isZero();

        assertThat(ofContext.requests("GET")).contains("/images/json");
        assertThat(home.resolve(".testcontainers.properties")).doesNotExist();
    }

    @ParameterizedTest
    @EnumSource
    void printsAnswerOfNamedEngineAndTriesNoOther(Jvm jvm) throws Exception {
        other.fail("the engine is being upgraded");

        ForkedJvm.Result result = listImages(jvm, other.host());

        assertThat(result.output())
                .contains("DOCKER_HOST", "the engine is being upgraded")
                .hasLineCount(1);
        assertThat(result.exit()).isEqualTo(ExitCode.HARNESS.number());
        assertThat(ofContext.requests("GET")).isEmpty();
    }

    @Test
    void onlyGuestFollowsConfigurationOfTestcontainers() throws Exception {
        Files.writeString(home.resolve(".testcontainers.properties"), "tc.host=" + other.host());

        assertThat(listImages(Jvm.GUEST, "").exit()).isZero();
        assertThat(other.requests("GET")).containsOnlyOnce("/images/json");
        assertThat(ofContext.requests("GET")).isEmpty();

        assertThat(listImages(Jvm.COMMAND, "").exit()).isZero();
        assertThat(other.requests("GET")).containsOnlyOnce("/images/json");
        assertThat(ofContext.requests("GET")).contains("/images/json");
    }

    private ForkedJvm.Result listImages(Jvm jvm, String dockerHost) throws Exception {
        ProcessBuilder schism =
                ForkedJvm.processBuilder(Map.of("DOCKER_CONFIG", home.toString()), "doctor", "--images", "list");
        schism.environment().keySet().removeAll(List.of("DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_TLS_VERIFY"));
        if (!dockerHost.isEmpty()) {
            schism.environment().put("DOCKER_HOST", dockerHost);
        }
        schism.command().add(1, "-Duser.home=" + home);
        if (jvm == Jvm.COMMAND) {
            schism.command().add(1, "-Dschism.launcher=schism");
        }
        return ForkedJvm.Result.of(schism);
    }
}
