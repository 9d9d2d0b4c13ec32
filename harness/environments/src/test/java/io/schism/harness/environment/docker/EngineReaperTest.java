package io.schism.harness.environment.docker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the check that keeps Testcontainers from pulling its Ryuk image. */
class EngineReaperTest {
    private static final String IMAGE = "testcontainers/ryuk:1";

    @Test
    void passesWhenTheReaperIsNotWanted() {
        assertThat(DockerEngine.reaperRefusal("true", IMAGE, image -> false)).isEmpty();
    }

    @Test
    void passesWhenTheEngineHasTheReaper() {
        assertThat(DockerEngine.reaperRefusal("false", IMAGE, IMAGE::equals)).isEmpty();
        assertThat(DockerEngine.reaperRefusal(null, IMAGE, IMAGE::equals)).isEmpty();
    }

    @Test
    void refusesAReaperThatWouldHaveToBePulled() {
        assertThat(DockerEngine.reaperRefusal(null, IMAGE, image -> false))
                .hasValueSatisfying(why -> assertThat(why).contains(IMAGE, "TESTCONTAINERS_RYUK_DISABLED=true"));
        assertThat(DockerEngine.reaperRefusal("false", IMAGE, image -> false)).isPresent();
    }
}
