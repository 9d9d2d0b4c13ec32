package io.schism.core.spi.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.cluster.Killable;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.system.ContractReport;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.plugin.ClusterProvider;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the adapter of a product that has a single counter, and no register. */
@Timeout(120)
class DeclaredWorkloadsIT {
    @Test
    void checksEachDeclaredWorkloadAndNoOther() {
        ContractReport report = check(new Counter(true));

        assertThat(report.passed()).as(report.toString()).isTrue();
        assertThat(report.with(ContractReport.Status.OK))
                .map(ContractReport.Result::message)
                .containsSubsequence(
                        "each operation of counter is served",
                        "data survives a restart of all nodes",
                        "each operation of unique-ids is served");
    }

    @Test
    void reportsACounterThatForgets() {
        assertThat(check(new Counter(false)).with(ContractReport.Status.FAILED))
                .singleElement()
                .satisfies(
                        result -> assertThat(result.message()).contains("write not visible", "should return at least"));
    }

    private static ContractReport check(Cluster cluster) {
        return Doctor.checkDeclared(
                RunConfiguration.builder()
                        .system(ClusterProvider.of(cluster, false))
                        .callTimeout(Duration.ofSeconds(10))
                        .readyTimeout(Duration.ofSeconds(4)),
                line -> {},
                result -> {});
    }

    private static final class Counter implements Killable {
        private final AtomicLong sum = new AtomicLong();
        private final AtomicLong ids = new AtomicLong();
        private final boolean durable;
        private volatile boolean running;

        Counter(boolean durable) {
            this.durable = durable;
        }

        @Override
        public Guarantees supportedWorkloads() {
            return Guarantees.of("unique-ids").and("counter");
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void kill(String node) {
            running = false;
            if (!durable) {
                sum.set(0);
            }
        }

        @Override
        public void restart(String node) {
            running = true;
        }

        @Override
        public boolean ready(String node) {
            return running;
        }

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> {
                if (!running) {
                    throw new NotAppliedException("connection refused");
                }
                return switch (operation) {
                    case "add" -> sum.addAndGet((Long) arguments.get(1));
                    case "read" -> sum.get();
                    case "generate" -> ids.incrementAndGet();
                    default -> throw new UnsupportedOperationException(operation);
                };
            };
        }
    }
}
