package io.schism.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.etcd.internal.NeedsEtcd;
import io.schism.etcd.internal.release.EtcdReleases;
import io.schism.nemesis.Polling;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts clusters from a backup whose keys, values and user have a marker, and looks for that in all output. */
@Timeout(300)
class BackupIT {
    private static final String MARKER = UUID.randomUUID().toString().replace("-", "z");

    @TempDir
    static Path source;

    private static Path backup;

    @TempDir
    Path directory;

    /** Saves a compacted store at revision 11, with authentication, expiring leases and the workloads' own keys. */
    @BeforeAll
    static void saveBackup() throws Exception {
        backup = source.resolve("backup.db");
        save("3.7", backup, """
                for key in "/registry/secrets/$M" "$M" k00 k01 /registry/k00 health probe; do etcdctl put "$key" "$M"; done
                for ttl in 7 8 600; do etcdctl put "$M$ttl" "$M" --lease "$(etcdctl lease grant $ttl | cut -d' ' -f2)"; done
                etcdctl compact 11
                etcdctl user add "root:$M"; etcdctl user add "$M:x"; etcdctl auth enable
                etcdctl --user "root:$M" snapshot save "$FILE"
                """);
    }

    /**
     * Returns a backup at revision 601. Its Raft index is far above that of a new cluster, and its keys and its roles
     * both need branch pages.
     */
    private static Path largeBackup(String version, boolean compacted) throws Exception {
        Path whole = source.resolve(version + ".db");
        if (!Files.exists(whole)) {
            save(version, whole, """
                    post() { curl -sSf --noproxy '*' -d "$2" "$URL/v3/$1" >/dev/null; }
                    etcdctl put "$M" "$M"
                    encode() { printf %s "$1" | base64 | tr -d '\\n'; }
                    post 'kv/put?[1-599]' "{\\"key\\":\\"$(encode "/registry/$M")\\",\\"value\\":\\"$(encode "$M$(printf %01000d 0)")\\"}"
                    for role in $(seq 12); do post auth/role/add "{\\"name\\":\\"$role$M$(printf %0600d 0)\\"}"; done
                    etcdctl snapshot save "$FILE"
                    etcdctl compact --physical 300
                    etcdctl snapshot save "$FILE.compacted"
                    """);
        }
        return compacted ? Path.of(whole + ".compacted") : whole;
    }

    /** Runs a script against a new member of this version. */
    private static void save(String version, Path file, String script) throws Exception {
        Path etcd = program(version);
        String clients = freeUrl();
        String peers = freeUrl();
        Process member = new ProcessBuilder(
                        etcd.toString(),
                        "--data-dir=" + file + ".data",
                        "--unsafe-no-fsync",
                        "--listen-client-urls=" + clients,
                        "--advertise-client-urls=" + clients,
                        "--listen-peer-urls=" + peers,
                        "--initial-advertise-peer-urls=" + peers,
                        "--initial-cluster=default=" + peers)
                .redirectErrorStream(true)
                .redirectOutput(Path.of(file + ".log").toFile())
                .start();
        try {
            ProcessBuilder fill = new ProcessBuilder("sh", "-c", """
                    set -e
                    etcdctl() { "$BIN/etcdctl" --endpoints "$URL" --command-timeout 30s --dial-timeout 30s "$@"; }
                    """ + script);
            fill.environment()
                    .putAll(Map.of("BIN", "" + etcd.getParent(), "URL", clients, "M", MARKER, "FILE", "" + file));
            ForkedJvm.Result filled = ForkedJvm.Result.of(fill);
            assertThat(filled.exit()).as(filled.output()).isZero();
        } finally {
            member.destroyForcibly().waitFor();
        }
        assertThat(leaks(Files.readAllBytes(file))).isTrue();
    }

    private static Path program(String version) {
        if (version.equals("3.4")) {
            Path debian = Path.of("/usr/bin/etcd");
            assumeTrue(Files.isExecutable(debian), "needs Debian's etcd-server");
            return debian;
        }
        NeedsEtcd.version(version);
        return Path.of(EtcdReleases.ofThisMachine().program(version));
    }

    private static String freeUrl() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return "http://127.0.0.1:" + socket.getLocalPort();
        }
    }

    @Test
    void isValidWhileForeignLeasesExpireAndLeavesTheBackupAsItWas() throws Exception {
        byte[] before = Files.readAllBytes(backup);

        ForkedJvm.Result run = run(backup, "--workload kubernetes --faults power --time-limit 12s --set auth=on");

        assertThat(run.exit()).as(run.output()).isZero();
        assertThat(run.output()).containsPattern("backup.db at revision 1[1-3], .*without its users");
        assertThat(backup).hasBinaryContent(before);
        assertNothingLeaked(run.output());
        assertThat(files(directory.resolve("tmp"))).noneMatch(file -> file.endsWith("db"));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            3.4, 3.4, false
            3.4, 3.4, true
            3.4, 3.5, false
            3.4, 3.5, true
            3.5, 3.5, false
            3.5, 3.5, true
            3.5, 3.6, false
            3.5, 3.6, true
            3.6, 3.6, false
            3.6, 3.6, true
            3.6, 3.7, false
            3.6, 3.7, true
            3.7, 3.7, false
            3.7, 3.7, true
            """)
    void isValidOnTheVersionThatSavedTheBackupAndOnTheNext(String saver, String version, boolean compacted)
            throws Exception {
        Path data = largeBackup(saver, compacted);

        ForkedJvm.Result run =
                ForkedJvm.Result.of(command(program(version), data, "--faults none --time-limit 6s --set verify=on"));

        assertThat(run.exit()).as(run.output()).isZero();
        assertThat(run.output()).contains("at revision 601");
        assertNothingLeaked(run.output());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            panic: bad entry "MARKER" | panic: bad entry
            panic: lost key=MARKER | panic: lost key
            {"level":"fatal","caller":"a.go:1","msg":"no index","error":"at \\"MARKER\\"","key":"MARKER"} | no index: at
            Exception in thread "main" java.lang.IllegalStateException: closed | Exception in thread "main" java.lang.IllegalStateException: closed
            """)
    void showsWhyAMemberExitsAtItsStartWithoutTheData(String line, String message) throws Exception {
        Path etcd = program("3.7");
        Path build = Files.createDirectories(directory.resolve("build"));
        Files.createSymbolicLink(build.resolve("etcdutl"), etcd.resolveSibling("etcdutl"));
        Path log =
                Files.writeString(build.resolve("log"), line.replace("MARKER", MARKER) + "\n\tframe".repeat(50) + "\n");
        Path crashing = Files.writeString(build.resolve("etcd"), """
                #!/bin/sh
                case "$*" in *--data-dir*) cat %s >&2; exit 2;; esac
                exec %s "$@"
                """.formatted(log, etcd));
        assertThat(crashing.toFile().setExecutable(true)).isTrue();

        ForkedJvm.Result run = ForkedJvm.Result.of(command(crashing, backup, "--faults none --time-limit 3s"));

        assertThat(run.exit()).as(run.output()).isEqualTo(70);
        assertThat(run.output()).containsPattern("schism: n\\d exited [^:]+: " + Pattern.quote(message));
        assertNothingLeaked(run.output());
    }

    @Test
    void findsAStaleReadAndKeepsNoData() throws Exception {
        Path gzipped = directory.resolve("backup.db.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(gzipped))) {
            Files.copy(backup, out);
        }

        ForkedJvm.Result run = run(
                gzipped,
                "--workload store --faults partition,kill --set read=serializable --fail-fast --time-limit 60s");

        assertThat(run.exit()).as(run.output()).isEqualTo(1);
        assertNothingLeaked(run.output());
    }

    @Test
    void leavesTheDataOfAKilledRunOutsideItsDirectory() throws Exception {
        Path console = directory.resolve("console");
        Process schism = command(backup, "--faults kill --protocol off --time-limit 60s")
                .redirectErrorStream(true)
                .redirectOutput(console.toFile())
                .start();
        try {
            Polling.until(
                    done -> done,
                    () -> !schism.isAlive() || read(console).contains("running "),
                    Duration.ofMillis(100),
                    Duration.ofMinutes(2));
        } finally {
            // The reaper outlives the harness: it kills the nodes, and then writes the inventory of their data.
            List<ProcessHandle> started = schism.descendants().toList();
            schism.destroyForcibly().waitFor();
            // A zombie has no command.
            Polling.until(
                    done -> done,
                    () -> started.stream()
                            .noneMatch(process -> process.info().command().isPresent()),
                    Duration.ofMillis(100),
                    Duration.ofMinutes(1));
        }

        assertThat(read(console)).contains("running ");
        assertNothingLeaked(read(console));
        assertThat(files(directory.resolve("tmp")))
                .filteredOn(file -> file.endsWith("member/snap/db"))
                .hasSize(3)
                .allMatch(file -> read(file).contains("/registry/secrets/" + MARKER));
    }

    @Test
    void refusesWhatCannotWorkInOneLine() throws Exception {
        byte[] whole = Files.readAllBytes(backup);
        byte[] flipped = whole.clone();
        flipped[flipped.length / 2] ^= 1;

        assertRefused(write(MARKER.repeat(500).getBytes(ISO_8859_1)), "", "is not an etcd snapshot");
        assertRefused(write(Arrays.copyOf(whole, 12_000)), "", "is truncated");
        assertRefused(write(flipped), "", "does not match its checksum");
        assertRefused(backup, "--set etcd.quota-backend-bytes=8192", "add --set etcd.quota-backend-bytes=");
        assertRefused(backup, "--keep-data", "would put the secrets");
    }

    private Path write(byte[] content) throws IOException {
        return Files.write(directory.resolve("other.db"), content);
    }

    private void assertRefused(Path data, String options, String cause) throws Exception {
        ForkedJvm.Result run = run(data, ("--faults none " + options).strip());
        assertThat(run.exit()).as(run.output()).isEqualTo(64);
        assertThat(run.output().lines().filter(line -> line.startsWith("schism:")))
                .singleElement()
                .asString()
                .contains(cause);
        assertNothingLeaked(run.output());
    }

    private ForkedJvm.Result run(Path data, String options) throws Exception {
        return ForkedJvm.Result.of(command(data, options));
    }

    private ProcessBuilder command(Path data, String options) throws IOException {
        return command(program("3.7"), data, options);
    }

    private ProcessBuilder command(Path etcd, Path data, String options) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of(("test --system etcd --nodes 3 --rate 100 --seed 1 " + options).split(" ")));
        arguments.addAll(List.of("--binary", "" + etcd));
        arguments.addAll(
                List.of("--data", "" + data, "--runs", "" + Files.createDirectories(directory.resolve("runs"))));
        ProcessBuilder command = ForkedJvm.processBuilder(Map.of(), arguments.toArray(String[]::new));
        command.command().add(1, "-Djava.io.tmpdir=" + Files.createDirectories(directory.resolve("tmp")));
        return command;
    }

    private void assertNothingLeaked(String console) throws IOException {
        assertThat(leaks(console.getBytes(ISO_8859_1))).as(console).isFalse();
        for (Path file : files(directory.resolve("runs"))) {
            assertThat(leaks(Files.readAllBytes(file))).as("%s", file).isFalse();
        }
    }

    /** Looks for the marker as text, in hex and in each alignment of Base64, also inside gzip. */
    private static boolean leaks(byte[] content) throws IOException {
        String text = new String(content, ISO_8859_1);
        List<String> forms = new ArrayList<>(List.of(MARKER, HexFormat.of().formatHex(MARKER.getBytes(ISO_8859_1))));
        for (int skip = 0; skip < 3; skip++) {
            forms.add(Base64.getEncoder()
                    .encodeToString(MARKER.substring(skip, skip + 30).getBytes(ISO_8859_1)));
        }
        if (text.startsWith("\u001f\u008b")) {
            ByteArrayOutputStream plain = new ByteArrayOutputStream();
            try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(content))) {
                in.transferTo(plain);
            } catch (EOFException killed) {
                // Search the part that was written.
            }
            return leaks(plain.toByteArray());
        }
        return forms.stream().anyMatch(text::contains);
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(Files.createDirectories(root))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
