package io.schism.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.spi.client.AdapterException;
import io.schism.base.InputException;
import io.schism.checkers.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a product that needs a set-up step, and declares its workloads. */
@Timeout(120)
class AdapterIT {
    @TempDir
    Path runs;

    private enum Bug {
        NONE,
        FAILED_SET_UP,
        LOST_WRITE,
        HALF_A_TRANSFER,
        NO_TRANSFER
    }

    @ParameterizedTest
    @CsvSource({"NONE, VALID, Strongest guarantee that held: eventual", "LOST_WRITE, INVALID, Lost write"})
    void defaultTestToleratesStaleReadsButNoLoss(Bug bug, Verdict verdict, String text) {
        Product product = new Product(bug);
        ClusterTest.TestResult result = test(product).run();

        assertThat(result.verdict()).as(result.result().reason()).isEqualTo(verdict);
        assertThat(ClusterTest.explanation(result)).contains("counter on", text);
        assertThat(result.directory().resolve("report.html"))
                .content()
                .contains("required: eventual; tolerated: stale-read");
        assertThat(result.directory().resolve("verdict.json")).content().contains("\"required\" : \"eventual\"");
        assertThat(product.setUpAt).containsExactly("n1", "n2");
    }

    @Test
    void settingAsksForAStrongerGuarantee() {
        assertThat(test(new Product(Bug.NONE))
                        .set("consistency", "linearizable")
                        .run()
                        .verdict())
                .isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @CsvSource({"NONE, VALID", "HALF_A_TRANSFER, INVALID", "LOST_WRITE, INVALID"})
    void bankNeedsOnlyTransferAndRead(Bug bug, Verdict verdict) {
        ClusterTest.TestResult result = test(new Product(bug)).workload("bank").run();

        assertThat(result.verdict()).as(result.result().reason()).isEqualTo(verdict);
    }

    @Test
    void blamesTheAdapterForAMissingTransfer() {
        assertThatThrownBy(() ->
                        test(new Product(Bug.NO_TRANSFER)).workload("bank").run())
                .isInstanceOf(AdapterException.class)
                .hasMessageContaining("transfer");
    }

    @Test
    void blamesTheAdapterForItsSetUp() {
        assertThatThrownBy(() -> test(new Product(Bug.FAILED_SET_UP)).run())
                .isInstanceOf(AdapterException.class)
                .hasMessageContainingAll("set-up failed", "syntax error")
                .hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void rejectsAnUndeclaredWorkload() {
        assertThatThrownBy(() -> test(new Product(Bug.NONE)).workload("register"))
                .isInstanceOf(InputException.class)
                .hasMessageEndingWith("choose one of counter, bank");
    }

    private ClusterTest test(Product product) {
        return ClusterTest.of(product)
                .runs(runs)
                .seed(1)
                .callTimeout(Duration.ofSeconds(10))
                .timeLimit(Duration.ofSeconds(2));
    }

    /** Serves its first reads of counters from a replica that is still empty. */
    private static final class Product implements Cluster {
        private final Bug bug;
        private final List<String> setUpAt = new ArrayList<>();
        private final Map<Object, Long> numbers = new HashMap<>();
        private int writes;

        Product(Bug bug) {
            this.bug = bug;
        }

        @Override
        public void start() {}

        @Override
        public int nodes() {
            return 2;
        }

        @Override
        public Guarantees supportedWorkloads() {
            return Guarantees.of("counter", "eventual").and("bank");
        }

        @Override
        public synchronized void setUp(String node) throws NotAppliedException {
            if (bug == Bug.FAILED_SET_UP) {
                throw new IllegalStateException("syntax error");
            }
            setUpAt.add(node);
            if (node.equals("n1")) {
                throw NotAppliedException.notLeader("ask n2");
            }
        }

        @Override
        public ClusterClient client() {
            return this::invoke;
        }

        private synchronized @Nullable Object invoke(String operation, List<Object> arguments) {
            assertThat(setUpAt).contains("n2");
            if (operation.equals("read")) {
                return arguments.size() > 1
                        ? arguments.stream().map(numbers::get).toList()
                        : writes < 5 ? 0 : numbers.getOrDefault(arguments.get(0), 0L);
            }
            if (bug == Bug.NO_TRANSFER) {
                throw new IllegalArgumentException(operation);
            }
            long amount = (Long) arguments.get(arguments.size() - 1);
            boolean seeded = ++writes == 12;
            if (!(seeded && bug == Bug.LOST_WRITE)) {
                numbers.merge(arguments.get(arguments.size() - 2), amount, Long::sum);
                if (operation.equals("transfer") && !(seeded && bug == Bug.HALF_A_TRANSFER)) {
                    numbers.merge(arguments.get(0), -amount, Long::sum);
                }
            }
            return null;
        }
    }
}
