package io.schism.roles;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.ApplicationInstance;
import io.schism.core.ClusterTest;
import io.schism.core.ClusterTest.TestResult;
import io.schism.core.RunningCluster;
import io.schism.docker.internal.RequiresDocker;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.nemesis.Polling;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the tests of {@code examples/on-etcd} with the newest jetcd. */
class RolesIT {
    private static final Path EXAMPLE = Path.of("../../examples/on-etcd/src");
    private static final Path JETCD = Path.of("../systems/jetcd-latest/target/lib");

    @TempDir
    static Path classes;

    private static URLClassLoader example;

    @TempDir
    Path runs;

    @BeforeAll
    static void compileExample() throws IOException {
        List<Path> libraries = filesIn(JETCD, ".jar");
        String classPath = libraries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator))
                + File.pathSeparator
                + System.getProperty("java.class.path");
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", classes.toString()));
        filesIn(EXAMPLE, ".java").forEach(source -> arguments.add(source.toString()));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (Path library : libraries) {
            urls.add(library.toUri().toURL());
        }
        example = new URLClassLoader(urls.toArray(URL[]::new), RolesIT.class.getClassLoader());
    }

    private static List<Path> filesIn(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    @AfterAll
    static void closeExample() throws IOException {
        example.close();
    }

    @BeforeEach
    void requireEtcd() {
        NeedsEtcd.version("3.7");
    }

    private ClusterTest etcd() {
        return ClusterTest.of("etcd").binary("3.7").nodes(3).runs(runs);
    }

    private RoleTest test(String type, String name, Object... arguments) throws ReflectiveOperationException {
        Method factory = Stream.of(example.loadClass(type).getDeclaredMethods())
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
        factory.setAccessible(true);
        return ((RoleTest) factory.invoke(null, arguments)).on(etcd());
    }

    private static void assertFinds(TestResult run, String... anomalies) {
        assertThat(run.result().allEvidence().map(evidence -> evidence.anomaly().id()))
                .as(ClusterTest.explanation(run))
                .containsAnyOf(anomalies);
    }

    @Tag("smoke")
    @Test
    void detectsTheSeededBugOfALockAndPassesTheCorrectOne() throws Exception {
        detectsTheSeededBugAndPassesTheCorrectRecipe("lock", "holder-not-notified", "its lease ended");
    }

    @ParameterizedTest
    @CsvSource({
        "election, deposed-leader-works, its lease ended",
        "registry, not-registered, its lease ended",
        "value, stale-value, wrote value"
    })
    void detectsTheSeededBugAndPassesTheCorrectRecipe(String role, String anomaly, String event) throws Exception {
        RoleTest correct = test("RecipesTest", role, false);
        CompletableFuture<TestResult> control =
                CompletableFuture.supplyAsync(correct::run, task -> new Thread(task).start());
        try {
            TestResult buggy = test("RecipesTest", role, true)
                    .recoveryTimeout(Duration.ofSeconds(15))
                    .run();

            assertFinds(buggy, anomaly);
            assertThat(ClusterTest.explanation(buggy)).startsWith("INVALID").containsIgnoringWhitespaces(event);
            assertThat(buggy.directory().resolve("report.html")).content().contains(" in the application");
        } finally {
            TestResult passed = control.join();
            assertThat(passed.verdict()).as(ClusterTest.explanation(passed)).isEqualTo(Verdict.VALID);
        }
    }

    private ClusterTest secureEtcd() {
        return etcd().set("tls", "mutual").set("auth", "on");
    }

    @Test
    void detectsTheSeededBugOfALockWithTlsAndAUser() throws Exception {
        assertFinds(test("RecipesTest", "lock", true).on(secureEtcd()).run(), "holder-not-notified");
    }

    @Test
    void passesTheCorrectLockWithTlsAndAUser() throws Exception {
        TestResult run = test("RecipesTest", "lock", false)
                .on(secureEtcd())
                .timeLimit(Duration.ofSeconds(60))
                .verify();

        assertThat(run.result().reason()).contains("outlasted a lease");
    }

    @Test
    void saysWhyAnInstanceCannotConnect() {
        TestResult run = Etcd.election((self, worked) ->
                        new Thread(() -> work(self.endpoints()[0].replace("https:", "http:"), worked)).start())
                .on(secureEtcd())
                .run();

        assertThat(run.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run.result().reason())
                .contains("failed its TLS handshake", "ETCDCTL_CACERT")
                .doesNotContain("without faults");
    }

    @Test
    void storesNoPasswordThatAnInstancePrints() throws Exception {
        Map<String, String> variables;
        Path directory;
        try (RunningCluster cluster = secureEtcd().workload("none").start()) {
            ApplicationInstance a =
                    cluster.instance("a", self -> self.event("has " + System.getenv("ETCDCTL_PASSWORD")));
            a.awaitEvent("has [0-9a-f-]{36}");
            variables = a.variables();
            directory = cluster.directory();
            assertThat(Path.of(variables.get("ETCDCTL_KEY"))).content().contains("BEGIN PRIVATE KEY");
        }

        assertThat(Path.of(variables.get("ETCDCTL_KEY"))).doesNotExist();
        for (Path file : filesIn(directory, "")) {
            if (Files.isRegularFile(file)) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .as("%s", file)
                        .doesNotContain(variables.get("ETCDCTL_PASSWORD"));
            }
        }
    }

    @Test
    void runsEtcdInContainers() throws Exception {
        RequiresDocker.containers();
        RoleTest inDocker = test("RecipesTest", "lock", false).on(etcd().environment("docker"));

        assertThat(inDocker.verify().result().reason()).contains("outlasted a lease");
    }

    @Test
    void detectsTheKnownBugsOfJetcdsWatch() throws Exception {
        assertFinds(test("JetcdBugsTest", "watch").rounds(3).run(), "skipped-event", "early-event");
    }

    @Test
    void detectsTwoHoldersOfJetcdsLock() throws Exception {
        assertFinds(
                test("JetcdBugsTest", "lock")
                        .rounds(4)
                        .timeLimit(Duration.ofMinutes(8))
                        .run(),
                "two-holders");
    }

    @Test
    void reportsUnknownIfNoLeaseExpired() {
        TestResult run = Etcd.election((self, worked) -> {
                    if (self.name().equals("a")) {
                        new Thread(() -> work(self.endpoints()[0], worked)).start();
                    }
                })
                .on(etcd())
                .timeLimit(Duration.ofSeconds(20))
                .run();

        assertThat(ClusterTest.explanation(run)).startsWith("UNKNOWN").contains("no fault expired a lease");
    }

    @Test
    void reportsUnknownIfAnInstanceDoesNotStart() {
        TestResult run = Etcd.election((self, worked) -> {
                    throw new IllegalArgumentException("no such route");
                })
                .on(etcd())
                .run();

        assertThat(run.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run.result().reason()).contains("exited with status 1 after", "no such route");
    }

    @Test
    void sharesInstancesAndTheirFaultsWithOtherTests() throws InterruptedException {
        List<ProcessHandle> children;
        try (RunningCluster cluster = etcd().workload("none").start()) {
            ApplicationInstance a = cluster.instance("a", self -> {
                self.event("started");
                while (true) {
                    self.event(responds("http://" + self.addresses().get(0)) ? "served" : "silence");
                    Thread.sleep(100);
                }
            });
            a.awaitEvent("served");
            try (var unused = a.refuse()) {
                a.awaitEvent("silence");
            }
            a.awaitEvent("served");
            try (var unused = a.pinTo("n2")) {
                a.awaitEvent("silence");
            }
            a.pause().close();
            a.kill().close();
            a.awaitEvent("started");
            children = ProcessHandle.current().descendants().toList();

            TestResult run = cluster.finish();
            assertThat(run.directory().resolve("faults.jsonl")).content().contains("a: connections refused", "a: kill");
            assertThat(run.directory().resolve("verdict.json")).content().contains("4 faults: 4 injected, 4 verified");
            assertThat(ClusterTest.explanation(run)).doesNotContain("--faults pause", "none injected");
        }
        assertThat(children)
                .noneMatch(child -> child.info().commandLine().orElse("").contains("InstanceJvm"));
    }

    private static void work(String endpoint, Runnable worked) {
        while (Polling.sleep(Duration.ofMillis(100))) {
            if (responds(endpoint)) {
                worked.run();
            }
        }
    }

    private static boolean responds(String endpoint) {
        try {
            URLConnection connection = URI.create(endpoint + "/version").toURL().openConnection();
            connection.setReadTimeout(1_000);
            try (var response = connection.getInputStream()) {
                return response.readAllBytes().length > 0;
            }
        } catch (IOException e) {
            return false;
        }
    }
}
