package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.Await;
import io.schism.api.environment.Endpoint;
import io.schism.base.spi.process.SearchPath;
import io.schism.checkers.Verdict;
import io.schism.cli.ForkedJvm;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.etcd.internal.security.CertificateAuthority;
import io.schism.etcd.internal.security.UserAccess;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.spec.TestKey;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.KeyValue;
import shaded.schism.io.etcd.jetcd.api.PutRequest;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;

/** Tests {@code --endpoints} against etcd processes that the test starts itself. */
class ExternalClusterIT {
    private static final String PASSWORD = "correct-horse-battery";

    @TempDir
    Path directory;

    private final List<Process> processes = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>();

    @BeforeEach
    void requireEtcd() {
        assumeTrue(
                SearchPath.find("etcd").isPresent()
                        && SearchPath.find("etcdctl").isPresent(),
                "needs etcd");
    }

    @AfterEach
    void stopProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void isValidAndLeavesForeignDataAsItWas() throws Exception {
        String endpoint = start("http", "cluster");
        String lease = etcdctl(endpoint, "lease", "grant", "3600").split(" ")[1];
        // The workload uses these names too.
        etcdctl(endpoint, "put", "k00", "foreign", "--lease", lease);
        etcdctl(endpoint, "put", "lock/1", "foreign");
        etcdctl(endpoint, "put", "/schism/other-run/k00", "foreign");
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        Map<Long, String> written = new ConcurrentHashMap<>();
        try (PinnedChannel foreign = PinnedChannel.open(
                Endpoint.parse(endpoint).address(), Duration.ofMinutes(1), PinnedChannel::transportError)) {
            List<KeyValue> before = all(foreign, 0);
            Runnable write = () -> {
                String value = "w" + written.size();
                PutRequest put = PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("writer"))
                        .setValue(ByteString.copyFromUtf8(value))
                        .build();
                written.put(foreign.call(KVGrpc.getPutMethod(), put).getHeader().getRevision(), value);
            };
            write.run();
            Future<?> writing = writer.scheduleWithFixedDelay(write, 0, 20, TimeUnit.MILLISECONDS);

            RunOutcome outcome = WholeRun.of(options(endpoint).workload("store").timeLimit(Duration.ofSeconds(3)));

            assertThat(writing).isNotDone();
            writer.shutdown();
            assertThat(writer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            assertThat(outcome.combined().verdict())
                    .as(outcome.combined().reason())
                    .isEqualTo(Verdict.VALID);
            assertThat(outcome.record().roles()).anyMatch(change -> change.role() == Role.LEADER);
            List<KeyValue> after = all(foreign, 0);
            assertThat(after).hasSize(before.size() + 1).containsAll(before);
            assertThat(after.get(before.size()).getVersion()).isEqualTo(written.size());
            assertThat(all(foreign, 1)).as("nothing is compacted").isEmpty();
            written.forEach((revision, value) -> assertThat(all(foreign, revision))
                    .containsAll(before)
                    .last()
                    .satisfies(
                            pair -> assertThat(pair.getValue().toStringUtf8()).isEqualTo(value)));
            assertThat(etcdctl(endpoint, "lease", "list").lines()).containsExactly("found 1 leases", lease);
        } finally {
            writer.shutdownNow();
        }
    }

    /** Two members with the same identity that each lead a cluster of their own, as after a botched restore. */
    @Test
    void detectsSplitBrainButRefusesUnrelatedClusters() throws IOException {
        String first = start("http", "cluster");
        String twin = start("http", "cluster");
        String unrelated = start("http", "another");

        assertThat(WholeRun.of(options(first, twin)).combined().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(WholeRun.of(options(first)).combined().verdict()).isEqualTo(Verdict.VALID);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> WholeRun.of(options(first, unrelated)))
                .withMessageContaining("belong to different clusters");
    }

    /** The same credentials serve {@code --compose}, whose trial start asks these questions. */
    @Test
    void namesEachMissingOrWrongCredentialAndFindsTheUsersPrefix() throws IOException {
        CertificateAuthority authority = CertificateAuthority.create();
        CertificateAuthority stranger = CertificateAuthority.create();
        String ca = write("ca.pem", authority.certificatePem());
        CertificateAuthority.Identity server = authority.issue("server", List.of("member"));
        String endpoint = start(
                "https",
                "cluster",
                "--client-cert-auth",
                "--trusted-ca-file=" + ca,
                "--cert-file=" + write("server.pem", server.certificatePem()),
                "--key-file=" + write("server-key.pem", server.keyPem()),
                "--bcrypt-cost=4");
        Map<String, String> root = credentials(ca, authority.issue("root", List.of()));
        variables.putAll(root);
        variables.put("ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "true");
        for (String command : List.of(
                "user add root --no-password",
                "user grant-role root root",
                "role add app",
                "role grant-permission app --prefix read /a/",
                "role grant-permission app --prefix readwrite /b/",
                "user add app:" + PASSWORD,
                "user grant-role app app",
                "auth enable")) {
            etcdctl(endpoint, command.split(" ", -1));
        }
        Map<String, String> app = credentials(ca, authority.issue("app", List.of()));

        assertThat(enter(endpoint, root, Optional.empty())).isEmpty();
        assertThat(enter(endpoint, app, Optional.empty())).contains("/b/");
        assertThat(enter(endpoint, with(root, "ETCDCTL_USER", "app:" + PASSWORD), Optional.empty()))
                .contains("/b/");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> enter(endpoint, app, Optional.of("/a/")))
                .withMessageContaining("does not let the user app read and write under /a/");
        Map.of(
                        "set ETCDCTL_CACERT", with(app, "ETCDCTL_CACERT", ""),
                        "does not vouch", with(app, "ETCDCTL_CACERT", write("other.pem", stranger.certificatePem())),
                        "requires a client certificate", Map.of("ETCDCTL_CACERT", ca),
                        "rejects the certificate", credentials(ca, stranger.issue("app", List.of())),
                        "is not the key of", with(app, "ETCDCTL_KEY", root.getOrDefault("ETCDCTL_KEY", "")),
                        "has no user nobody", credentials(ca, authority.issue("nobody", List.of())),
                        "rejects the user name or the password", with(app, "ETCDCTL_USER", "app:wrong"))
                .forEach((message, wrong) -> assertThatIllegalArgumentException()
                        .as(message)
                        .isThrownBy(() -> enter(endpoint, wrong, Optional.empty()))
                        .withMessageContaining(message));
        assertThat(etcdctl(endpoint, "get", "any", "-w", "json")).contains("\"revision\":1,");
    }

    @Test
    void cleansUpAfterASignalAndRecordsNoCredentials() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create();
        CertificateAuthority.Identity identity = authority.issue("nobody", List.of("127.0.0.1"));
        String ca = write("secret-ca.pem", authority.certificatePem());
        String certificate = write("secret-cert.pem", identity.certificatePem());
        String key = write("secret-key.pem", identity.keyPem());
        variables.putAll(Map.of("ETCDCTL_CACERT", ca, "ETCDCTL_CERT", certificate, "ETCDCTL_KEY", key));
        String endpoint = start(
                "https",
                "cluster",
                "--client-cert-auth",
                "--trusted-ca-file=" + ca,
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--bcrypt-cost=4");
        etcdctl(endpoint, "put", "k00", "foreign");
        etcdctl(endpoint, "user", "add", "root:" + PASSWORD);
        etcdctl(endpoint, "auth", "enable");
        variables.putAll(Map.of("ETCDCTL_USER", "root", "ETCDCTL_PASSWORD", PASSWORD));
        Path runs = Files.createDirectory(directory.resolve("runs"));
        Path output = runs.resolve("output.txt");
        Process schism = ForkedJvm.start(
                output,
                variables,
                "test",
                "--system=etcd",
                "--endpoints=" + endpoint,
                "--workload=store",
                "--time-limit=10m",
                "--runs=" + runs);
        processes.add(schism);
        Await.until(
                "the run has keys and leases",
                () -> !schism.isAlive()
                        || etcdctl(endpoint, "get", "--prefix", "/schism/", "-w", "json")
                                .contains("\"lease\""));

        schism.destroy(); // handled like Ctrl-C, which a background process ignores

        assertThat(schism.waitFor()).as(Files.readString(output)).isEqualTo(2);
        assertThat(etcdctl(endpoint, "get", "--prefix", "").lines()).containsExactly("k00", "foreign");
        assertThat(etcdctl(endpoint, "lease", "list").lines()).containsExactly("found 0 leases");
        try (Stream<Path> walk = Files.walk(runs)) {
            List<Path> files = walk.filter(Files::isRegularFile).toList();
            assertThat(files).anyMatch(file -> file.endsWith("report.html"));
            for (Path file : files) {
                String text = Files.readString(file, StandardCharsets.ISO_8859_1);
                assertThat(Stream.of(PASSWORD, "secret-", "PRIVATE KEY").filter(text::contains))
                        .as("%s", file)
                        .isEmpty();
            }
        }
    }

    @Test
    void saysHowToRemoveTheKeysThatItMayNotDelete() throws Exception {
        String endpoint = start("http", "cluster", "--bcrypt-cost=4");
        etcdctl(endpoint, "user", "add", "root:" + PASSWORD);
        etcdctl(endpoint, "user", "add", "app:" + PASSWORD);
        etcdctl(endpoint, "role", "add", "app");
        etcdctl(endpoint, "role", "grant-permission", "app", "readwrite", "/schism/", "--prefix");
        etcdctl(endpoint, "user", "grant-role", "app", "app");
        etcdctl(endpoint, "auth", "enable");
        variables.putAll(Map.of("ETCDCTL_USER", "root", "ETCDCTL_PASSWORD", PASSWORD));
        Path runs = Files.createDirectory(directory.resolve("runs"));
        Path output = runs.resolve("output.txt");
        Process schism = ForkedJvm.start(
                output,
                Map.of("ETCDCTL_USER", "app", "ETCDCTL_PASSWORD", PASSWORD),
                "test",
                "--system=etcd",
                "--endpoints=" + endpoint,
                "--time-limit=10m",
                "--runs=" + runs);
        processes.add(schism);
        Await.until(
                "the run has keys",
                () -> !schism.isAlive()
                        || (read(output).contains("running register")
                                && !etcdctl(endpoint, "get", "--prefix", "/schism/")
                                        .isEmpty()));

        etcdctl(endpoint, "role", "grant-permission", "app", "read", "/schism/", "--prefix");
        schism.destroy();

        assertThat(schism.waitFor()).as(read(output)).isEqualTo(2);
        String prefix = etcdctl(endpoint, "get", "--prefix", "/schism/").substring(0, "/schism/".length() + 17);
        assertThat(List.of(read(output), read(runs.resolve("latest/verdict.json"))))
                .allSatisfy(text ->
                        assertThat(text).contains("could not remove the run's keys", "etcdctl del --prefix " + prefix));
    }

    private RunOptions options(String... endpoints) {
        return RunConfiguration.builder()
                .with(TestKey.ENDPOINTS, List.of(endpoints))
                .system("etcd")
                .timeLimit(Duration.ofMillis(1500))
                .callTimeout(Duration.ofSeconds(10))
                .seed(1)
                .runs(directory.resolve("runs"));
    }

    private static Optional<String> enter(String endpoint, Map<String, String> variables, Optional<String> prefix) {
        UserAccess access = new UserAccess(variables, prefix);
        Await.until("the member responds", () -> {
            try {
                access.enter(Endpoint.parse(endpoint).address());
                return true;
            } catch (StoreException busy) {
                return false;
            }
        });
        return access.prefix();
    }

    private Map<String, String> credentials(String ca, CertificateAuthority.Identity client) throws IOException {
        String name = client.certificate().getSerialNumber().toString();
        return Map.of(
                "ETCDCTL_CACERT", ca,
                "ETCDCTL_CERT", write(name + ".pem", client.certificatePem()),
                "ETCDCTL_KEY", write(name + "-key.pem", client.keyPem()));
    }

    private static Map<String, String> with(Map<String, String> variables, String name, String value) {
        Map<String, String> changed = new HashMap<>(variables);
        changed.put(name, value);
        return changed;
    }

    /** Starts a cluster of one member, whose IDs depend only on the token, and returns its endpoint. */
    private String start(String scheme, String token, String... flags) throws IOException {
        String endpoint;
        String peer;
        try (ServerSocket clientPort = new ServerSocket(0);
                ServerSocket peerPort = new ServerSocket(0)) {
            endpoint = scheme + "://127.0.0.1:" + clientPort.getLocalPort();
            peer = "http://127.0.0.1:" + peerPort.getLocalPort();
        }
        List<String> command = new ArrayList<>(List.of(
                "etcd",
                "--data-dir=" + directory.resolve("data" + processes.size()),
                "--listen-client-urls=" + endpoint,
                "--advertise-client-urls=" + endpoint,
                "--listen-peer-urls=" + peer,
                "--initial-cluster-token=" + token,
                "--heartbeat-interval=20",
                "--election-timeout=200"));
        command.addAll(List.of(flags));
        Path log = directory.resolve("etcd" + processes.size() + ".log");
        Process etcd = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        processes.add(etcd);
        Await.until("etcd has started", () -> !etcd.isAlive() || read(log).contains("serving"));
        assertThat(etcd.isAlive()).as(read(log)).isTrue();
        return endpoint;
    }

    private String etcdctl(String endpoint, String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("etcdctl", "--endpoints=" + endpoint, "--dial-timeout=60s", "--command-timeout=60s"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(variables);
        try {
            Process process = builder.start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.onExit().join().exitValue()).as("%s", command).isZero();
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all keys at a revision, or at the latest one for 0. */
    private static List<KeyValue> all(PinnedChannel channel, long revision) {
        ByteString unbounded = ByteString.copyFrom(new byte[] {0});
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(unbounded)
                .setRangeEnd(unbounded)
                .setRevision(revision)
                .build();
        return channel.call(KVGrpc.getRangeMethod(), range).getKvsList();
    }

    private String write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
