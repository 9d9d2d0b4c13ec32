package io.schism.api.spi.library;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.InputException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserLibraryTest {
    private static final String MARKER = "org/acme/Node.class";
    private static final String METADATA = "META-INF/maven/org.acme/raft/pom.properties";
    private static final UserLibrary ACME = new UserLibrary(
            "Acme",
            "org.acme",
            "raft",
            "org.acme.Node",
            Map.of(LibraryUse.STANDALONE, "1.2", LibraryUse.LOCK_STEP, "1.3.13"),
            "1.4");

    @TempDir
    Path directory;

    @Test
    void readsADeclaration() throws IOException {
        URL jar = jar("plugin.jar", Map.of(UserLibrary.DIRECTORY + "/acme.properties", """
                name=Acme
                group=org.acme
                artifact=raft
                class=org.acme.Node
                oldest.standalone=1.2
                oldest.lock-step=1.3.13
                tested=1.4
                """));

        try (URLClassLoader loader = loaderOf(jar)) {
            assertThat(UserLibrary.declared("acme", loader)).isEqualTo(ACME);
        }
    }

    @Test
    void namesTheDependencyToAddWhenTheLibraryIsAbsent() throws IOException {
        try (URLClassLoader loader = loaderOf()) {
            assertThatThrownBy(() -> ACME.require(LibraryUse.LOCK_STEP, loader))
                    .isInstanceOf(InputException.class)
                    .hasMessage("Acme is not on the class path; for lock-step, add org.acme:raft 1.3.13 or newer");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.3.9", "1.3", "1.2.0", "1.3.10.bugfix_2", "1.3.12-SNAPSHOT"})
    void refusesAVersionOnlyForTheUsesThatNeedANewerOne(String version) throws IOException {
        try (URLClassLoader loader = loaderOf(jar("all.jar", Map.of(MARKER, "", METADATA, "version=" + version)))) {
            ACME.require(LibraryUse.STANDALONE, loader);

            assertThatThrownBy(() -> ACME.require(LibraryUse.LOCK_STEP, loader))
                    .isInstanceOf(InputException.class)
                    .hasMessage("Acme " + version + " is too old for lock-step; use 1.3.13 or newer");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.3.13", "1.3.13-acme.2", "1.3.15.bugfix", "1.10", "9.0.0", "main-SNAPSHOT", "0a1b2c3"})
    void acceptsSupportedNewerAndUnreadableVersions(String version) throws IOException {
        try (URLClassLoader loader = loaderOf(jar("all.jar", Map.of(MARKER, "", METADATA, "version=" + version)))) {
            assertThatCode(() -> ACME.require(LibraryUse.LOCK_STEP, loader)).doesNotThrowAnyException();
        }
    }

    @Test
    void readsTheVersionFromTheNameOfAJarWithoutMetadata() throws IOException {
        try (URLClassLoader loader = loaderOf(jar("raft-1.3.9.jar", Map.of(MARKER, "")))) {
            assertThat(ACME.version(loader)).contains("1.3.9");
        }
    }

    @Test
    void ignoresTheVersionsOfOtherArtifactsAndOfShadowedJars() throws IOException {
        URL application = jar("application-0.1.jar", Map.of(MARKER, ""));
        URL shadowed = jar("raft-1.0.jar", Map.of(MARKER, "", METADATA, "version=1.0"));

        try (URLClassLoader loader = loaderOf(application, shadowed)) {
            assertThat(ACME.version(loader)).isEmpty();
        }
    }

    private URL jar(String name, Map<String, String> entries) throws IOException {
        Path file = directory.resolve(name);
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file))) {
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                jar.putNextEntry(new JarEntry(entry.getKey()));
                jar.write(entry.getValue().getBytes(UTF_8));
            }
        }
        return file.toUri().toURL();
    }

    private static URLClassLoader loaderOf(URL... jars) {
        return new URLClassLoader(jars, ClassLoader.getPlatformClassLoader());
    }
}
