package io.schism.etcd.internal.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.Orphans;
import io.schism.api.spi.system.ReleaseFetcher;
import io.schism.base.spi.text.InputLimit;
import io.schism.etcd.spi.server.EtcdVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Fetches from a local server that is laid out like etcd's releases. Shell scripts stand in for etcd and Go. */
class EtcdFetcherTest {
    private static final String ARCHIVE = "/v3.7.10/etcd-v3.7.10-linux-amd64.tar.gz";
    private static final String SUMS = "/v3.7.10/SHA256SUMS";

    private final Map<String, byte[]> files = new ConcurrentHashMap<>();
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> progress = new ArrayList<>();
    private volatile boolean truncateArchives;
    private HttpServer server;
    private URI mirror;
    private Path cache;

    @TempDir
    Path home;

    @BeforeEach
    void publishRelease() throws Exception {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        mirror = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        cache = home.resolve("cache");
        environment.putAll(Map.of("SCHISM_ETCD_DIR", cache.toString(), "PATH", home.toString()));
        files.put("/", "v3.7.9/ v3.7.10/ v3.7.11-rc.0/ v3.70.1/ v3.8.0/".getBytes(UTF_8));
        publish(ARCHIVE, tar(release("linux-amd64", "3.7.10")));
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Test
    void installsTheLatestPatchReleaseWhereRunsFindIt() throws IOException {
        assertThat(fetch("3.7")).isEqualTo(new ReleaseFetcher.Installed("3.7.10", cache.resolve("3.7.10")));

        assertThat(EtcdVersion.of(new EtcdReleases(cache).program("3.7")).text())
                .isEqualTo("3.7.10");
        assertThat(cached()).containsExactly("3.7.10", "3.7.10/etcd", "3.7.10/etcdctl", "3.7.10/etcdutl");
    }

    @Test
    void unpacksTheZipArchiveForMacOs() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (var file : release("darwin-arm64", "3.7.10").entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue().getBytes(UTF_8));
            }
        }
        publish("/v3.7.10/etcd-v3.7.10-darwin-arm64.zip", bytes.toByteArray());

        new EtcdFetcher(environment, ReleaseArchive.platform("Mac OS X", "aarch64"))
                .fetch("v3.7.10", Optional.of(mirror), progress::add);

        assertThat(cache.resolve("3.7.10/etcdutl")).isExecutable();
    }

    @Test
    void failsWithoutBuildingWhenTheChecksumDiffers() throws IOException {
        installGo();
        files.get(ARCHIVE)[20] ^= 1;

        assertThatThrownBy(() -> fetch("3.7"))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageStartingWith("checksum mismatch");
        assertThat(cached()).isEmpty();
    }

    @Test
    void neverInstallsAnArchiveThatHasNoChecksum() throws IOException {
        files.put(SUMS, "00  another.tar.gz\n".getBytes(UTF_8));

        assertThatThrownBy(() -> fetch("3.7")).hasMessageContainingAll("does not list", "go is not on the PATH");
        assertThat(cached()).isEmpty();
    }

    @Test
    void buildsWhenTheDownloadIsTruncated() throws IOException {
        installGo();
        truncateArchives = true;

        assertThat(fetch("3.7").version()).isEqualTo("3.7.10");
        assertThat(progress).anyMatch(line -> line.contains("building from Go modules"));
        assertThat(cached()).containsExactly("3.7.10", "3.7.10/etcd");
    }

    @Test
    void buildsAllModulesOfAPreReleaseAtItsVersion() throws IOException {
        installGo();

        Path etcd = fetch("3.8.0-alpha.0").directory().resolve("etcd");

        assertThat(EtcdVersion.of(etcd.toString()).text()).isEqualTo("3.8.0-alpha.0");
    }

    @Test
    void asksGoForTheLatestReleaseWhenTheSiteIsDown() throws IOException {
        installGo();
        files.clear();

        assertThat(fetch("3.7").version()).isEqualTo("3.7.10");
    }

    @Test
    void keepsTheInstalledReleaseWhenOffline() {
        fetch("3.7");
        files.clear();

        assertThat(fetch("3.7.10").version()).isEqualTo("3.7.10");
        assertThat(fetch("3.7").version()).isEqualTo("3.7.10");
        assertThat(progress).last().asString().contains("HTTP 404", "keeping 3.7.10");
        assertThatThrownBy(() -> fetch("3.6")).hasMessageContaining("cannot find the latest etcd 3.6");
    }

    @Test
    void ignoresEntriesOutsideTheRelease() throws Exception {
        Map<String, String> entries = release("linux-amd64", "3.7.10");
        entries.put("../outside", "");
        publish(ARCHIVE, tar(entries));

        fetch("3.7");

        assertThat(cached()).allMatch(file -> file.startsWith("3.7.10"));
    }

    @Test
    void rejectsAServerOfAnotherVersion() throws Exception {
        publish(ARCHIVE, tar(release("linux-amd64", "3.6.0")));

        assertThatThrownBy(() -> fetch("3.7")).hasMessageContaining("is 3.6.0; nothing was installed");
        assertThat(cached()).isEmpty();
    }

    @Test
    void removesWhatAKilledFetchLeftBehind() throws IOException {
        Files.createDirectory(
                Orphans.directory(Files.createDirectories(cache), "fetch").resolve("partial"));

        fetch("3.7");

        assertThat(cached()).allMatch(file -> file.startsWith("3.7.10"));
    }

    @Test
    void usesTheProxyOnlyForHttpsAndUnlessTheHostIsExempt() {
        environment.putAll(Map.of("http_proxy", "127.0.0.1:1", "HTTPS_PROXY", "not a URL"));
        assertThat(fetch("3.7").version()).isEqualTo("3.7.10");

        URI closed = URI.create("https://127.0.0.1:1/");
        assertThatThrownBy(() -> new Downloads(environment).text(closed)).hasMessage("https_proxy is not a URL");
        environment.put("no_proxy", "example.org,127.0.0.1");
        assertThatThrownBy(() -> new Downloads(environment).text(closed)).hasMessageStartingWith("cannot reach");
    }

    @Test
    void followsRedirectsButNotToPlainHttpElsewhere() throws IOException {
        server.createContext("/moved", exchange -> {
            exchange.getResponseHeaders()
                    .add("Location", exchange.getRequestURI().getQuery());
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
        Downloads downloads = new Downloads(Map.of());

        assertThat(downloads.text(mirror.resolve("/moved?/"))).contains("3.7.10");
        for (String other : List.of("http://releases.invalid/", "http://127.0.0.1.invalid/", "file:/dev/null")) {
            assertThatThrownBy(() -> downloads.text(mirror.resolve("/moved?" + other)))
                    .hasMessageContaining("neither HTTPS nor");
        }
        assertThatThrownBy(() -> Downloads.redirect(URI.create("https://releases.invalid/"), mirror.toString()))
                .hasMessageContaining("not HTTPS");
    }

    @Test
    void refusesResponsesBeyondTheLimits() {
        server.createContext("/endless", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 1L << 40);
                while (true) {
                    exchange.getResponseBody().write(new byte[1 << 16]);
                }
            }
        });
        Downloads downloads = new Downloads(Map.of());
        URI endless = mirror.resolve("/endless");

        assertThatThrownBy(() -> downloads.text(endless)).hasMessageEndingWith("limit of " + InputLimit.RESPONSE_SIZE);
        assertThatThrownBy(() -> downloads.save(endless, Path.of("unwritten")))
                .hasMessageEndingWith("limit of " + InputLimit.DOWNLOAD_SIZE);
    }

    @Test
    void rejectsMalformedVersions() {
        for (String version : List.of("latest", "3", "../3.7", "3.7.1/..")) {
            assertThatThrownBy(() -> fetch(version)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    private ReleaseFetcher.Installed fetch(String version) {
        return new EtcdFetcher(environment, "linux-amd64").fetch(version, Optional.of(mirror), progress::add);
    }

    private List<String> cached() throws IOException {
        try (Stream<Path> all = Files.walk(cache)) {
            return all.skip(1)
                    .map(file -> cache.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    /** As in etcd, the version comes from the api module, which the server requires at an older version. */
    private void installGo() throws IOException {
        Path go = Files.writeString(home.resolve("go"), """
                #!/bin/sh
                case $* in
                  list*-versions*) echo go.etcd.io/etcd/server/v3 v3.7.9 v3.7.10 v3.8.0-alpha.0 ;;
                  list*) echo 'go: downloading go.etcd.io/etcd/api/v3'
                    printf 'go.etcd.io/etcd/%s\\n' api/v3 client/v2 server/v3 ;;
                  get*client/v2* | get*downloading*) echo unknown revision; exit 1 ;;
                  get*api/v3@v*) echo "${2##*@v}" >version ;;
                  get*) echo 3.7.0-beta.0 >version ;;
                  build*) printf '#!/bin/sh\\necho etcd Version: %s\\n' "$(cat version)" >server ;;
                esac
                """);
        assertThat(go.toFile().setExecutable(true)).isTrue();
    }

    private static Map<String, String> release(String platform, String reportedVersion) {
        Map<String, String> entries = new HashMap<>();
        for (String name : List.of("etcd", "etcdctl", "etcdutl", "README.md")) {
            entries.put("etcd-v3.7.10-" + platform + "/" + name, "#!/bin/sh\necho etcd Version: " + reportedVersion);
        }
        return entries;
    }

    private static byte[] tar(Map<String, String> entries) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(new GZIPOutputStream(bytes))) {
            for (var file : entries.entrySet()) {
                TarArchiveEntry entry = new TarArchiveEntry(file.getKey());
                entry.setSize(file.getValue().length());
                tar.putArchiveEntry(entry);
                tar.write(file.getValue().getBytes(UTF_8));
                tar.closeArchiveEntry();
            }
        }
        return bytes.toByteArray();
    }

    private void publish(String path, byte[] archive) throws Exception {
        String sum =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(archive));
        files.put(path, archive);
        files.put(SUMS, ("00  another.zip\n" + sum + "  " + Path.of(path).getFileName() + "\n").getBytes(UTF_8));
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            byte[] body = files.get(path);
            exchange.sendResponseHeaders(body == null ? 404 : 200, body == null ? -1 : body.length);
            if (body != null) {
                exchange.getResponseBody().write(body, 0, truncateArchives && path.equals(ARCHIVE) ? 9 : body.length);
                exchange.getResponseBody().flush();
            }
        }
    }
}
