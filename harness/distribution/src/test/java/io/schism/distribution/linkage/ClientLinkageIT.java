package io.schism.distribution.linkage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.Verdict;
import io.schism.core.ClusterTest;
import io.schism.core.RunningCluster;
import io.schism.workloads.MismatchedJars;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a user's client and adapter with mismatched jars against a store in this JVM. */
@Timeout(120)
class ClientLinkageIT {
    /** Exceeds the timeout, so a test passes only if the error ends its run. */
    private static final Duration ENDLESS = Duration.ofMinutes(10);

    private static final int CALLS_BEFORE_ERROR = 300;

    private static Consumer<String> calls;

    @TempDir
    Path runs;

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException, ReflectiveOperationException {
        calls = MismatchedPlugin.in(directory).calls();
    }

    @ParameterizedTest
    @ValueSource(strings = {"version", "start", "ready"})
    void failsTheStart(String point) {
        assertThatThrownBy(() -> test(new Store(point, false)).run())
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining(MismatchedJars.MISSING_METHOD)
                .hasMessageNotContaining("no response");
    }

    @ParameterizedTest
    @ValueSource(strings = {"open", "invoke", "future", "thread", "assertion"})
    void endsTheRunAsUnknown(String point) {
        ClusterTest.TestResult outcome = test(new Store(point, false)).run();

        assertThat(outcome.verdict()).as(ClusterTest.explanation(outcome)).isEqualTo(Verdict.UNKNOWN);
        assertThat(outcome.result().reason()).contains(MismatchedJars.MISSING_METHOD);
    }

    @Test
    void keepsAnEarlierViolation() {
        assertThat(test(new Store("invoke", true)).run().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void doesNotCountAnErrorInTheTestsOwnCode() {
        ClusterTest.TestResult outcome = failWith("method");

        assertThat(outcome.result().reason()).contains(MismatchedJars.MISSING_METHOD);
        assertThat(outcome.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(failWith("bug").verdict()).isEqualTo(Verdict.INVALID);
    }

    private ClusterTest.TestResult failWith(String call) {
        RunningCluster cluster = test(new Store("nowhere", false)).start();
        return cluster.fail(catchThrowable(() -> calls.accept(call)));
    }

    private ClusterTest test(Cluster store) {
        return ClusterTest.of(store).workload("register").timeLimit(ENDLESS).runs(runs);
    }

    /** A register store, which may lose every write. */
    private static final class Store implements Cluster {
        private final String point;
        private final boolean losesWrites;
        private final Map<Object, Object> values = new HashMap<>();
        private int served;

        Store(String point, boolean losesWrites) {
            this.point = point;
            this.losesWrites = losesWrites;
        }

        private void at(String here) {
            if (here.equals(point)) {
                calls.accept("method");
            }
        }

        @Override
        public String softwareVersion() {
            at("version");
            return "1";
        }

        @Override
        public void start() {
            at("start");
        }

        @Override
        public boolean ready(String node) {
            at("ready");
            return true;
        }

        @Override
        public ClusterClient client() {
            return new ClusterClient() {
                @Override
                public void open(String node) {
                    at("open");
                }

                @Override
                public @Nullable Object invoke(String operation, List<Object> arguments) throws Exception {
                    return serve(operation, arguments);
                }
            };
        }

        private synchronized @Nullable Object serve(String operation, List<Object> arguments) throws Exception {
            if (++served == CALLS_BEFORE_ERROR) {
                at("invoke");
                CompletableFuture.runAsync(() -> at("future")).get();
                new Thread(() -> at("thread")).start();
                try {
                    at("assertion");
                } catch (LinkageError e) {
                    throw new AssertionError("the call must not throw", e);
                }
            }
            Object key = arguments.get(0);
            return switch (operation) {
                case "read" -> values.get(key);
                case "cas" -> values.replace(key, arguments.get(1), arguments.get(2));
                default -> losesWrites ? null : values.put(key, arguments.get(1));
            };
        }
    }
}
