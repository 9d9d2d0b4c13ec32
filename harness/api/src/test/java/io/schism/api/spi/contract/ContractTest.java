package io.schism.api.spi.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.ContractReport;
import java.time.Duration;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Execution(ExecutionMode.CONCURRENT)
class ContractTest {
    private static ContractReport check(FakeCluster.Mistake mistake) {
        FakeCluster cluster = new FakeCluster(mistake);
        return new Contract(cluster, cluster, "register", Duration.ofMillis(10), Duration.ofMillis(300))
                .check(result -> {});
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
            READ_RETURNS_TEXT      | register     | read returned the String null; return a number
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
