package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.DoctorCheck;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.image.ImageStore;
import io.schism.base.InputException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Loads the provider as a project without Testcontainers does. */
class DockerProviderTest {
    private static final String HINT = "Testcontainers is not on the class path; for tests in containers, add"
            + " org.testcontainers:testcontainers 1.20 or newer";

    private final URLClassLoader module = new URLClassLoader(
            new URL[] {
                DockerProvider.class.getProtectionDomain().getCodeSource().getLocation()
            },
            new WithoutContainers());

    @AfterEach
    void closeLoader() throws IOException {
        module.close();
    }

    @Test
    void canBeListedWithoutTestcontainers() throws ReflectiveOperationException {
        EnvironmentProvider provider = provider();

        assertThat(provider.name()).isEqualTo("docker");
        assertThat(provider.placement()).isEqualTo(Placement.CONTAINERS);
        assertThat(provider.check(List.of())).containsExactly(new DoctorCheck("docker", false, HINT));
        assertThat(provider.clean(Optional.empty(), List.of(), line -> {}))
                .hasValueSatisfying(reason -> assertThat(reason).startsWith("containers were not checked"));
    }

    @Test
    void namesTheMissingDependencyWhenItIsUsed() throws ReflectiveOperationException {
        EnvironmentProvider provider = provider();
        ContainerImages engine = (ContainerImages) provider;
        ImageStore.Provider store = (ImageStore.Provider) provider;

        Stream.<ThrowingCallable>of(
                        () -> provider.create(null),
                        () -> engine.pullIfMissing("etcd", Duration.ofSeconds(1)),
                        () -> engine.run("etcd", List.of()),
                        () -> store.images(line -> {}),
                        () -> store.readCompose(
                                Path.of("compose.yaml"),
                                List.of(),
                                null,
                                Optional.empty(),
                                Map.of(),
                                List.of(),
                                List.of()))
                .forEach(use -> assertThatThrownBy(use)
                        .isInstanceOf(InputException.class)
                        .hasMessage(HINT));
    }

    private EnvironmentProvider provider() throws ReflectiveOperationException {
        return module.loadClass(DockerProvider.class.getName())
                .asSubclass(EnvironmentProvider.class)
                .getConstructor()
                .newInstance();
    }

    /** The class path of the tests, without this module, Testcontainers and the libraries that it brings. */
    private static final class WithoutContainers extends ClassLoader {
        private static final List<String> HIDDEN =
                List.of("io.schism.docker.", "org.testcontainers.", "com.github.dockerjava.", "org.slf4j.");

        WithoutContainers() {
            super(DockerProviderTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (isHidden(name)) {
                throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
        }

        @Override
        public @Nullable URL getResource(String name) {
            return isHidden(name.replace('/', '.')) ? null : super.getResource(name);
        }

        private static boolean isHidden(String name) {
            return HIDDEN.stream().anyMatch(name::startsWith);
        }
    }
}
