package io.schism.etcd.internal.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.SystemOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which image a run selects, with a fake machine and registry. */
class EtcdReleaseTest {
    private static final Function<String, Optional<String>> NO_REGISTRY = reference -> Optional.of("no such host");
    private static final Function<String, Optional<String>> REGISTRY = reference -> Optional.empty();

    private static SystemOptions containers(@Nullable String image, @Nullable String program) {
        return new SystemOptions(
                Map.of(),
                Optional.ofNullable(program),
                "",
                Optional.of(new NoEngine()),
                Optional.ofNullable(image),
                false,
                line -> {});
    }

    /** Stands for an engine that the tested method must not contact. */
    private static final class NoEngine implements ContainerImages {
        @Override
        public Optional<String> pullIfMissing(String image, Duration timeout) {
            throw new AssertionError("pulled " + image);
        }

        @Override
        public String run(String image, List<String> command) {
            throw new AssertionError("ran " + image);
        }
    }

    @Test
    void usesOfficialImageWhenNoBinaryIsInstalled() {
        assertThat(EtcdRelease.image(containers(null, null), program -> false, REGISTRY))
                .contains(EtcdRelease.OFFICIAL_IMAGE);
    }

    @Test
    void givesBothHintsWhenRegistryIsUnreachable() {
        SystemOptions options = containers(null, null);

        assertThatThrownBy(() -> EtcdRelease.image(options, program -> false, NO_REGISTRY))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContainingAll("no such host", "install etcd", "--image")
                .hasMessageNotContaining("\n");
    }

    @Test
    void prefersInstalledBinary() {
        assertThat(EtcdRelease.image(containers(null, null), program -> true, NO_REGISTRY))
                .isEmpty();
    }

    @Test
    void skipsRegistryUnlessFallbackImageIsNeeded() {
        assertThat(EtcdRelease.image(containers("mine:1", null), program -> false, NO_REGISTRY))
                .contains("mine:1");
        assertThat(EtcdRelease.image(containers(null, "3.5"), program -> false, NO_REGISTRY))
                .isEmpty();
        assertThat(EtcdRelease.image(SystemOptions.local(Map.of(), Optional.empty()), program -> false, NO_REGISTRY))
                .isEmpty();
    }

    @Test
    void rejectsBinaryCombinedWithImage() {
        SystemOptions both = containers("mine:1", "3.5");

        assertThatThrownBy(() -> EtcdRelease.image(both, program -> true, REGISTRY))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("mine:1", "--binary (3.5)");
    }
}
