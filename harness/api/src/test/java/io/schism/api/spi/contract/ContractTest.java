package io.schism.api.spi.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.Guarantees;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.system.ContractReport;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.workloads.Workload;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Execution(ExecutionMode.CONCURRENT)
class ContractTest {
    private static ContractReport check(FakeCluster.Mistake mistake) {
        return check(mistake, Guarantees.of("register"));
    }

    private static ContractReport check(FakeCluster.Mistake mistake, Guarantees declared) {
        FakeCluster cluster = new FakeCluster(mistake);
        ClientWorkloads workloads = new ClientWorkloads(cluster.capabilities(), declared);
        Workload workload = workloads.workloads().get(0);
        CheckerOptions guarantee = workloads.checkerOptions(workload, Map.of());
        Duration readyTimeout =
                mistake == FakeCluster.Mistake.STALE_AFTER_RESTART ? Duration.ofMinutes(1) : Duration.ofMillis(300);
        return new Contract(
                        cluster,
                        cluster,
                        workload,
                        guarantee,
                        Duration.ofMillis(10),
                        readyTimeout,
                        start -> Optional.empty())
                .check(result -> {});
    }

    @Test
    void allowsAStaleReadThatTheAdapterDeclaresButNoLoss() {
        Guarantees eventual = Guarantees.of("register", "eventual");

        assertThat(check(FakeCluster.Mistake.STALE_AFTER_RESTART, eventual).passed())
                .isTrue();
        assertThat(check(FakeCluster.Mistake.DATA_IN_MEMORY, eventual).toString())
                .contains("write not visible", "even after 150ms", "raise --ready-timeout")
                .doesNotContain("lost write");
    }

    @ParameterizedTest
    @CsvSource({"NONE", "NONE_BUT_FOLLOWERS_REJECT"})
    void passesCorrectAdapter(FakeCluster.Mistake mistake) {
        ContractReport report = check(mistake);

        assertThat(report.with(ContractReport.Status.OK)).as(report.toString()).isEqualTo(report.results());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NEVER_READY            | start        | is not ready after
            MISSING_CAPABILITY     | capabilities | lists Leases, which a session does not offer
            READ_RETURNS_TEXT      | operations   | returned the String null for read of register; return a number
            SEPARATE_CLUSTERS      | nodes        | check that the nodes form one cluster
            REJECTED_BUT_FORWARDED | nodes        | a write to n2 was reported as a definite failure, but took effect
            DIGEST_INCLUDES_NAME   | replicas     | hash only replicated state
            TIMEOUT_IS_DEFINITE    | timeouts     | report a timeout or a lost connection as indeterminate
            IGNORES_TIMEOUT        | timeouts     | give up after ClientContext.timeout()
            FAILS_OVER             | timeouts     | send every request of a session to its own node
            ALWAYS_READY           | reconnect    | ready() is true for the killed node n1
            CONNECTS_EAGERLY       | reconnect    | it must succeed even if the node is down
            NEVER_RECONNECTS       | reconnect    | reconnect after a failure
            BYPASSES_PROXY         | peer-traffic | use the advertised addresses
            STALE_AFTER_RESTART    | restart      | stale read: a read after all nodes were killed and restarted
            DATA_IN_MEMORY         | restart      | keep the log in the node's data directory
            """)
    void namesTheMistake(FakeCluster.Mistake mistake, String check, String hint) {
        ContractReport report = check(mistake);

        assertThat(report.with(ContractReport.Status.FAILED))
                .as(report.toString())
                .first()
                .satisfies(result -> {
                    assertThat(result.id()).isEqualTo(check);
                    assertThat(result.message()).contains(hint);
                });
    }
}
