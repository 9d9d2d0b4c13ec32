package io.schism.etcd.internal.jetcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.file.Sha256;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JetcdFetcherTest {
    @TempDir
    Path home;

    private Path local;
    private JetcdFetcher fetcher;

    @BeforeEach
    void pinOneJar() throws Exception {
        local = Files.writeString(
                Files.createDirectories(home.resolve(".m2/repository/g/a/1")).resolve("a-1.jar"), "right");
        fetcher = new JetcdFetcher(
                Map.of("XDG_CACHE_HOME", home.toString()),
                home,
                List.of(new JetcdFetcher.Jar(Sha256.of(local), "g:a:1")));
    }

    @Test
    void prefersTheLocalRepository() throws Exception {
        fetchFromMirrorOf("wrong");

        assertThat(fetcher.classPath().get(0)).hasContent("right");
    }

    @Test
    void namesACorruptJarInTheLocalRepository() throws Exception {
        Files.writeString(local, "wrong");

        assertThatThrownBy(() -> fetchFromMirrorOf("right")).hasMessageContaining(local + " does not have the SHA-256");
    }

    @Test
    void downloadsAMissingJar() throws Exception {
        Files.delete(local);
        fetchFromMirrorOf("right");

        assertThat(fetcher.classPath().get(0)).hasContent("right");
    }

    @Test
    void installsNothingWithAWrongChecksum() throws Exception {
        Files.delete(local);

        assertThatThrownBy(() -> fetchFromMirrorOf("wrong")).hasMessageContaining("SHA-256");
        assertThatThrownBy(fetcher::classPath).hasMessageEndingWith("fetch jetcd 0.8.2");
    }

    private void fetchFromMirrorOf(String content) throws Exception {
        Path mirror = home.resolve("mirror");
        Path jar = Files.writeString(
                Files.createDirectories(mirror.resolve("g/a/1")).resolve("a-1.jar"), content);
        byte[] checksum = MessageDigest.getInstance("SHA-1").digest(Files.readAllBytes(jar));
        Files.writeString(jar.resolveSibling("a-1.jar.sha1"), HexFormat.of().formatHex(checksum));
        fetcher.fetch("0.8.2", Optional.of(mirror.toUri()), line -> {});
    }
}
