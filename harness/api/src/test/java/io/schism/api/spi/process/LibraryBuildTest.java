package io.schism.api.spi.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibraryBuildTest {
    private static final String KNOWN_CLASS = "io/schism/api/spi/process/LibraryBuild.class";

    @TempDir
    Path target;

    @BeforeEach
    void addDependency() throws IOException {
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(write("lib/dependency.jar")))) {
            jar.putNextEntry(new JarEntry(KNOWN_CLASS));
        }
    }

    @Test
    void readsTheClassesAndResourcesOfAMavenBuild() throws IOException {
        write("classes/" + KNOWN_CLASS);
        LibraryBuild build = read();
        assertThat(build.classPath()).containsExactly(target.resolve("classes"), target.resolve("lib/dependency.jar"));

        write("reports/test.xml");
        assertThat(read().sha256()).isEqualTo(build.sha256());
        write("classes/raft.xml");
        assertThat(read().sha256()).isNotEqualTo(build.sha256());
    }

    @Test
    void rejectsClassesThatWouldNotBeLoadedEvenBesideAKnownJar() throws IOException {
        assertThat(read().sha256()).isNotEmpty();
        write("out/" + KNOWN_CLASS);

        assertThatThrownBy(this::read).hasMessageContaining("has no class of the library");
    }

    private LibraryBuild read() {
        return LibraryBuild.of(target, getClass());
    }

    private Path write(String name) throws IOException {
        Path file = target.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, name);
    }
}
