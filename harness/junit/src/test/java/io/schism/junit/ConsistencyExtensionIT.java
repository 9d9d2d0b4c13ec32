package io.schism.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.schism.api.cluster.ApplicationProcess;
import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Killable;
import io.schism.api.process.ProcessCluster;
import io.schism.api.process.ProcessNode;
import io.schism.api.workload.ModelWorkload;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.core.ClusterTest;
import io.schism.core.RunningCluster;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs small sample test classes through the JUnit launcher. */
@Timeout(120)
class ConsistencyExtensionIT {
    @Test
    void reportsCounterexampleInFailureMessage() {
        TestExecutionSummary summary = execute(LosingWrites.class);

        assertThat(summary.getTestsFailedCount()).isEqualTo(1);
        assertThat(summary.getFailures().get(0).getException())
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("INVALID  register on Memory, local, seed 7")
                .hasMessageContaining("✗ process ")
                .hasMessageContaining("/report.html")
                .hasMessageContaining("the same test with seed = 7");
    }

    @Test
    void runsTheWorkloadOfAField() {
        assertThat(execute(OwnWorkload.class).getFailures().get(0).getException())
                .hasMessageContainingAll("INVALID  constant", "peek → 1");
    }

    @Test
    void startsStaticClusterOncePerClass() {
        TestExecutionSummary summary = execute(Shared.class);

        assertThat(summary.getTestsSucceededCount())
                .as("%s", summary.getFailures())
                .isEqualTo(2);
        assertThat(Shared.CLUSTER.started()).hasValue(1);
        assertThat(Shared.CLUSTER.stopped()).hasValue(1);
    }

    @Test
    void skipsTestWhenPrerequisiteIsMissing() {
        assertThat(execute(MissingPrerequisite.class).getTestsAbortedCount()).isEqualTo(1);
    }

    @Test
    void passesSettingsToNodeCommand() {
        assertThat(execute(WithSetting.class).getFailures().get(0).getException())
                .hasMessageContaining("colour=red");
    }

    @Test
    void takesTheClusterFromAClusterTestUnlessTestsWouldShareIt() {
        assertThat(execute(Configured.class).getFailures().get(0).getException())
                .hasMessageContaining("colour=green");
        assertThat(execute(ConfiguredOnce.class).getFailures().get(0).getException())
                .hasMessageContaining("a @SharedCluster");
    }

    @Test
    void acceptsOnlyOptionsAndCredentialsThatDescribeTheCluster() {
        ClusterTest test = new Configured().cluster;

        assertThatThrownBy(() -> test.option("faults", "kill")).hasMessageContainingAll("(faults)", "compose");
        assertThatThrownBy(() -> test.option("ready-timeout", "soon")).hasMessageContaining("soon");
        assertThatThrownBy(() -> test.credentials(Map.of("USER", "me"))).hasMessageContaining("reads no credentials");
    }

    @Test
    void runsMethodWhileFaultsAreInjected() {
        TestExecutionSummary summary = execute(OwnCode.class);

        assertThat(summary.getFailures())
                .extracting(failure -> failure.getException())
                .isEmpty();
        assertThat(summary.getTestsSucceededCount()).isEqualTo(3);
    }

    @Test
    void keepsFailureOfMethodAndReportsItsFaults() throws IOException {
        Throwable failure = execute(FailingCode.class).getFailures().get(0).getException();

        assertThat(failure).hasMessage("my application is down");
        assertThat(failure.getSuppressed()[0])
                .hasMessageContainingAll("INVALID  FailingCode.fails on", "Failed test", "a: lost <b>", "/report.html");
        assertThat(Files.readString(FailingCode.directory.resolve("report.html")))
                .contains("my application is down", "kill n1", "<h1>FailingCode.fails failed</h1>", "lost \\u003cb")
                .doesNotContain("violated a guarantee", "lost <b>");
        assertThat(FailingCode.directory.getParent()).hasFileName("FailingCode.fails");
    }

    @Test
    void blamesClusterWhenItHasFailedToo() throws IOException {
        Throwable failure = execute(BothFail.class).getFailures().get(0).getException();

        assertThat(failure).hasMessage("my application is confused");
        assertThat(Files.readString(BothFail.directory.resolve("report.html")))
                .contains("The system violated a guarantee", " in Memory</h1>");
    }

    @Test
    void sharesRunUntilTestFails() {
        TestExecutionSummary summary = execute(OneRun.class);

        assertThat(summary.getFailures())
                .extracting(failure -> failure.getException().getMessage())
                .satisfiesExactly(
                        first -> assertThat(first).isEqualTo("seeded"),
                        second -> assertThat(second).contains("without faults, set or seed"));
        assertThat(summary.getTestsSucceededCount()).isEqualTo(2);
        assertThat(OneRun.CLUSTER.started()).hasValue(2);
    }

    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    static class OneRun {
        @SharedCluster
        static final Mortal CLUSTER = new Mortal();

        @Order(1)
        @FaultTest
        void leavesFaultActive(RunningCluster running) {
            assertThatThrownBy(running.instance("a")::pause).hasMessageContaining("no process of its own");
            assertThatThrownBy(() -> running.instance("a")).hasMessageContaining("is taken");
            var unused = running.kill("n1");
        }

        @Order(2)
        @FaultTest
        void findsClusterHealedAndFails(RunningCluster running) {
            assertThat(CLUSTER.alive).isTrue();
            assertThat(CLUSTER.started()).hasValue(1);
            assertThatThrownBy(running.instance("a")::isolate).hasMessageContaining("never connected");
            throw new AssertionError("seeded");
        }

        @Order(3)
        @FaultTest
        void getsNewCluster(RunningCluster running) {
            assertThat(CLUSTER.stopped()).hasValue(1);
        }

        @Order(4)
        @FaultTest(faults = "kill")
        void isRefused(RunningCluster running) {}

        @AfterAll
        static void runHasEnded() {
            assertThat(CLUSTER.stopped()).hasValue(2);
        }
    }

    static class BothFail {
        static volatile Path directory = Path.of("");
        final Cluster cluster = new Memory(true);

        @ConsistencyTest(timeLimit = "2s", seed = 7)
        void fails(RunningCluster running) {
            directory = running.directory();
            var unused =
                    Polling.until(left -> !left, running::hasTimeLeft, Duration.ofMillis(10), Duration.ofMinutes(1));
            throw new AssertionError("my application is confused");
        }
    }

    static class OwnCode {
        final Mortal cluster = new Mortal();

        @FaultTest
        void onRequest(RunningCluster running) {
            RunningCluster.InjectedFault kill = running.kill("n1");
            assertThat(cluster.alive).isFalse();
            kill.close();
            assertThat(cluster.alive).isTrue();
            assertThatThrownBy(() -> running.kill("n2")).hasMessageContaining("use one of [n1]");
            assertThatThrownBy(() -> running.cutPower("n1")).isInstanceOf(IllegalArgumentException.class);
        }

        @FaultTest(faults = "kill", timeLimit = "2s", seed = 1)
        void underNemesis(RunningCluster running) {
            while (cluster.alive) {
                assertThat(running.hasTimeLeft()).isTrue();
                Polling.sleep(Duration.ofMillis(1));
            }
        }

        @ConsistencyTest(timeLimit = "1s")
        void besideWorkload(RunningCluster running) {
            assertThat(running.hasTimeLeft()).isTrue();
        }
    }

    @Test
    void aFailureIsUnknownIfTheHarnessLostTheApplication(@TempDir Path runs) {
        RunningCluster running = ClusterTest.of(new Mortal())
                .workload("none")
                .faults()
                .runs(runs)
                .start();
        var unused = running.instance("a", new ApplicationProcess() {
            @Override
            public void start(Context context) {}

            @Override
            public ActiveFault pause() {
                throw new UnsupportedOperationException();
            }

            @Override
            public ActiveFault kill() {
                throw new UnsupportedOperationException();
            }

            @Override
            public void close() {
                throw new IllegalStateException("its gateway exited");
            }
        });

        CheckResult result = running.fail(new AssertionError("no response")).result();

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains("its gateway exited", "no response");
    }

    static class FailingCode {
        static volatile Path directory = Path.of("");
        final Cluster cluster = new Mortal();

        @FaultTest(faults = "kill", timeLimit = "10m")
        void fails(RunningCluster running) {
            directory = running.directory();
            var unused = running.kill("n1");
            running.instance("a").event("lost <b>");
            throw new AssertionError("my application is down");
        }
    }

    static class Mortal extends Memory implements Killable {
        volatile boolean alive = true;

        Mortal() {
            super(false);
        }

        @Override
        public void kill(String node) {
            alive = false;
        }

        @Override
        public void restart(String node) {
            alive = true;
        }

        @Override
        public boolean ready(String node) {
            return alive;
        }
    }

    static class Configured {
        final ClusterTest cluster =
                ClusterTest.of(new WithSetting().cluster).set("colour", "green").option("ready-timeout", "5s");

        @ConsistencyTest
        void doesNotStart() {}
    }

    static class ConfiguredOnce {
        static final ClusterTest CLUSTER = new Configured().cluster;

        @ConsistencyTest
        void doesNotStart() {}
    }

    static class WithSetting {
        final ProcessCluster cluster = new ProcessCluster() {
            @Override
            protected Map<String, String> settings() {
                return Map.of("colour", "blue");
            }

            @Override
            protected List<String> command(ProcessNode node, List<ProcessNode> all) {
                throw new IllegalStateException("colour=" + setting("colour"));
            }

            @Override
            public ClusterClient client() {
                return (operation, arguments) -> null;
            }
        };

        @ConsistencyTest(set = "colour=red")
        void doesNotStart() {}
    }

    private static TestExecutionSummary execute(Class<?> tests) {
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(tests))
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request, listener);
        return listener.getSummary();
    }

    static class LosingWrites {
        final Cluster cluster = new Memory(true);

        @ConsistencyTest(timeLimit = "2s", seed = 7)
        void isLinearizable() {}
    }

    static class OwnWorkload {
        final Cluster cluster = new Memory(false);
        final ModelWorkload<Integer, Integer> constant =
                ModelWorkload.of("constant", 0, node -> 1).read("peek", (client, key) -> client, state -> state);

        @ConsistencyTest(workload = "constant", timeLimit = "1s")
        void test() {}
    }

    @ConsistencyTest(timeLimit = "1s")
    static class Shared {
        static final Memory CLUSTER = new Memory(false);

        @Test
        void once() {}

        @ConsistencyTest(workload = "register", timeLimit = "1s")
        void again() {}
    }

    static class MissingPrerequisite {
        final Cluster cluster = new Memory(false) {
            @Override
            public Optional<String> unsupportedReason() {
                return Optional.of("no such machine");
            }
        };

        @ConsistencyTest
        void isSkipped() {}
    }

    /** A single node with in-memory registers and an optional seeded bug that drops every third write. */
    static class Memory implements Cluster {
        private final boolean losesWrites;
        private final Map<String, Long> values = new ConcurrentHashMap<>();
        private final AtomicInteger writes = new AtomicInteger();
        private final AtomicInteger started = new AtomicInteger();
        private final AtomicInteger stopped = new AtomicInteger();

        Memory(boolean losesWrites) {
            this.losesWrites = losesWrites;
        }

        AtomicInteger started() {
            return started;
        }

        AtomicInteger stopped() {
            return stopped;
        }

        @Override
        public void start() {
            started.incrementAndGet();
        }

        @Override
        public void stop() {
            stopped.incrementAndGet();
        }

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> {
                String key = (String) arguments.get(0);
                return switch (operation) {
                    case "read" -> values.get(key);
                    case "write" ->
                        !losesWrites || writes.incrementAndGet() % 3 != 0
                                ? values.put(key, (Long) arguments.get(1))
                                : null;
                    case "cas" -> values.replace(key, (Long) arguments.get(1), (Long) arguments.get(2));
                    default -> throw new IllegalArgumentException(operation);
                };
            };
        }
    }
}
