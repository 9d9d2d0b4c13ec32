package io.schism.core.spi.run;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Killable;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.system.ClientContext;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.ClusterProvider;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a product that starts or responds too slowly for the built-in timings. */
@Timeout(240)
class SlowProductIT {
    private static final Duration SLOW_START = ofMillis(6_500);

    private final List<String> progress = new CopyOnWriteArrayList<>();

    @TempDir
    Path runs;

    @Test
    void extendsTheCallTimeoutBeyondTheLatencyAndStoresIt() {
        Product product = new Product(Duration.ZERO, ofMillis(1_100), false);

        RunOutcome outcome = execute(options(product).faults("none").timeLimit(ofSeconds(5)));

        assertThat(outcome.result().verdict()).as(outcome.result().reason()).isEqualTo(Verdict.VALID);
        TestSpec stored =
                RunStore.at(runs).runs().get(0).readInfo().orElseThrow().test();
        assertThat(stored.get(TestKey.CALL_TIMEOUT))
                .hasSeconds(stored.get(TestKey.TIME_SCALE))
                .isGreaterThan(ofSeconds(5));
        assertThat(stored.get(TestKey.TIME_LIMIT)).hasSeconds(5);
        assertThat(progress).filteredOn(line -> line.contains("--time-scale")).hasSize(1);
    }

    @Test
    void killsNoNodeWhileAnotherIsStarting() {
        Product product = new Product(SLOW_START, Duration.ZERO, false);

        RunOutcome outcome = execute(options(product)
                .faults("kill@all")
                .faultInterval(ofSeconds(12))
                .with(TestKey.MAX_OUTAGE, ofSeconds(5))
                .timeLimit(ofSeconds(40)));

        assertThat(outcome.result().verdict()).as(outcome.result().reason()).isEqualTo(Verdict.VALID);
        assertThat(outcome.record().faults()).filteredOn(FaultPeriod::verified).hasSizeGreaterThan(1);
        assertThat(product.killedWhileStarting).isFalse();
    }

    @Test
    void waitsForRestartsAtAnyTimeScale() {
        Product product = new Product(ofSeconds(4), Duration.ZERO, false);

        RunOutcome outcome = execute(options(product)
                .faults("kill@all")
                .faultInterval(ofSeconds(7))
                .with(TestKey.TIME_SCALE, 1)
                .timeLimit(ofSeconds(30)));

        assertThat(outcome.record().faults()).filteredOn(FaultPeriod::verified).hasSizeGreaterThan(1);
        assertThat(product.killedWhileStarting).isFalse();
    }

    @Test
    void reportsANodeThatNeverBecomesReadyAgain() {
        Product product = new Product(SLOW_START, Duration.ZERO, true);

        // One early fault, because a busy machine could explain why a node is not ready within a minute of its restart.
        RunOutcome outcome = execute(options(product)
                .faults("kill@one")
                .faultInterval(ofSeconds(600))
                .readyTimeout(ofSeconds(30))
                .timeLimit(ofSeconds(50)));

        assertThat(progress).anyMatch(line -> line.contains("--time-scale is 2"));
        assertThat(outcome.result().verdict()).as(outcome.result().reason()).isEqualTo(Verdict.INVALID);
        assertThat(outcome.result().reason()).contains("did not become ready");
    }

    private RunOptions options(Product product) {
        return RunConfiguration.builder()
                .system(ClusterProvider.of(product, false))
                .workload("register")
                .seed(1)
                .runs(runs);
    }

    private RunOutcome execute(RunOptions options) {
        return new TestRun(options.build(), progress::add).execute();
    }

    /** One linearizable map behind three nodes. With the seeded bug, a restarted node hangs. */
    private static final class Product implements Killable {
        private static final Duration NEVER = Duration.ofDays(1);

        private final Duration startTime;
        private final Duration latency;
        private final boolean hangsAfterRestart;
        /** When each running node becomes ready. */
        private final Map<String, Deadline> running = new ConcurrentHashMap<>();

        private final Map<Object, Object> values = new HashMap<>();
        private volatile boolean killedWhileStarting;

        Product(Duration startTime, Duration latency, boolean hangsAfterRestart) {
            this.startTime = startTime;
            this.latency = latency;
            this.hangsAfterRestart = hangsAfterRestart;
        }

        @Override
        public int nodes() {
            return 3;
        }

        @Override
        public void start() {
            List.of("n1", "n2", "n3").forEach(node -> running.put(node, Deadline.after(startTime)));
        }

        @Override
        public boolean ready(String node) {
            Deadline readyAt = running.get(node);
            return readyAt != null && readyAt.passed();
        }

        @Override
        public void kill(String node) {
            if (!running.values().stream().allMatch(Deadline::passed)) {
                killedWhileStarting = true;
            }
            running.remove(node);
        }

        @Override
        public void restart(String node) {
            running.put(node, Deadline.after(hangsAfterRestart ? NEVER : startTime));
        }

        @Override
        public ClusterClient client() {
            return new ClusterClient() {
                private String node = "";
                private Duration timeout = Duration.ZERO;

                @Override
                public void open(ClientContext context) {
                    node = context.node().name();
                    timeout = context.timeout();
                }

                @Override
                public @Nullable Object invoke(String operation, List<Object> arguments) throws Exception {
                    if (!ready(node)) {
                        throw new NotAppliedException(node + " is not ready");
                    }
                    Thread.sleep(Math.min(latency.toMillis(), timeout.toMillis()));
                    if (latency.compareTo(timeout) > 0) {
                        throw new SocketTimeoutException("read timed out");
                    }
                    return apply(operation, arguments);
                }
            };
        }

        private synchronized @Nullable Object apply(String operation, List<Object> arguments) {
            Object key = arguments.get(0);
            return switch (operation) {
                case "read" -> values.get(key);
                case "cas" -> values.replace(key, arguments.get(1), arguments.get(2));
                default -> values.put(key, arguments.get(1));
            };
        }
    }
}
