package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.schism.process.spi.Sha256;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
    void pinOneJar() throws IOException {
        local = Files.writeString(
                Files.createDirectories(home.resolve("elsewhere/g")).resolve("a.jar"), "right");
        fetcher = new JetcdFetcher(
                Map.of("XDG_CACHE_HOME", home.toString()),
                home,
                List.of(new JetcdFetcher.Jar(Sha256.of(local), "g/a.jar")));
    }

    @Test
    void prefersTheLocalRepository() throws IOException {
        fetchFromMirrorOf("wrong");

        assertThat(fetcher.classPath().get(0)).hasContent("right");
    }

    @Test
    void usesTheMirrorWhenTheLocalJarIsCorrupt() throws IOException {
        Files.writeString(local, "wrong");
        fetchFromMirrorOf("right");

        assertThat(fetcher.classPath().get(0)).hasContent("right");
    }

    @Test
    void installsNothingWithAWrongChecksum() throws IOException {
        Files.delete(local);

        assertThatThrownBy(() -> fetchFromMirrorOf("wrong")).hasMessageContaining("SHA-256");
        assertThatThrownBy(fetcher::classPath).hasMessageEndingWith("fetch jetcd 0.8.2");
    }

    private void fetchFromMirrorOf(String content) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/maven/g/a.jar", exchange -> {
            exchange.sendResponseHeaders(200, content.length());
            exchange.getResponseBody().write(content.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        try {
            String settings = """
                    <settings><localRepository>${user.home}/elsewhere</localRepository><mirrors>
                      <mirror><mirrorOf>*,!central</mirrorOf><url>http://127.0.0.1:1</url></mirror>
                      <mirror><mirrorOf>central</mirrorOf><url>http://127.0.0.1:%d/maven</url></mirror>
                    </mirrors></settings>
                    """.formatted(server.getAddress().getPort());
            Files.writeString(Files.createDirectories(home.resolve(".m2")).resolve("settings.xml"), settings);
            fetcher.fetch("0.8.2", Optional.empty(), line -> {});
        } finally {
            server.stop(0);
        }
    }
}
