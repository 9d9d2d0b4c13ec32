package io.schism.maven.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarDirectoryTest {
    @Test
    void appearsWholeOrNotAtAll(@TempDir Path repository, @TempDir Path cache) throws IOException {
        Path jar = Files.writeString(repository.resolve("a.jar"), "a");
        Path release = cache.resolve("1.0.0");

        assertThatIOException()
                .isThrownBy(() -> JarDirectory.install(
                        release, Optional.empty(), maven -> List.of(jar, repository.resolve("missing.jar"))));
        assertThat(cache).isEmptyDirectory();

        JarDirectory.install(release, Optional.empty(), maven -> List.of(jar));
        assertThat(cache.toFile().list()).containsExactly("1.0.0");
        assertThat(release.resolve("a.jar")).hasContent("a");
    }
}
