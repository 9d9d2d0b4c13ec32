package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Selects copies of the bundled jars, as {@code --binary DIRECTORY} does. */
final class RatisBuildIT {
    @TempDir
    Path directory;

    @BeforeEach
    void copyJars() throws IOException {
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path jar = Path.of(entry);
            if (String.valueOf(jar.getFileName()).matches("ratis-(?!thirdparty).*\\.jar")) {
                Files.copy(jar, directory.resolve(jar.getFileName()));
            }
        }
    }

    private RatisBuild select() {
        return RatisBuild.select(Optional.of(directory.toString()), line -> {});
    }

    @Test
    void recognizesACopyOfTheRelease() {
        RatisBuild build = select();

        assertThat(build.isRelease()).isTrue();
        assertThat(build.jars()).isNotEmpty().allMatch(jar -> jar.startsWith(directory));
    }

    @Test
    void namesTheClassThatAnIncompatibleBuildLacks() throws IOException {
        Path grpc = directory.resolve("ratis-grpc-" + RatisBuild.current().version() + ".jar");
        try (FileSystem jar = FileSystems.newFileSystem(grpc)) {
            Files.delete(jar.getPath("org/apache/ratis/grpc/server/GrpcServices$Customizer.class"));
        }

        assertThatIllegalArgumentException()
                .isThrownBy(this::select)
                .withMessageContainingAll(
                        "is incompatible", "GrpcServices$Customizer, which no jar on the class path has")
                .withMessageNotContaining("\n");
    }
}
