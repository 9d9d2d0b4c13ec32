package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JetcdBugsTest {
    /** The violation is at second 30, and the only fault lasts for a second. */
    @ParameterizedTest
    @CsvSource({
        "0.8.7, two-holders,        lock,     keyDeleted,        true,     29, ''",
        "'',    orphaned-lock-key,  lock,     keyDeleted,        false,    29, ''",
        "0.8.7, orphaned-lock-key,  lock,     keyDeleted,        false,    29, jetcd-orphaned-lock-key",
        "0.8.7, orphaned-lock-key,  lock,     keyDeleted,        false,    40, ''",
        "0.8.7, missed-event,       listen,   resumedAt,         created,  29, jetcd-watch-loses-backlog",
        "0.8.7, missed-event,       listen,   resumedAt,         progress, 29, ''",
        "0.8.7, early-event,        listen,   resumedAt,         created,  29, jetcd-watch-early-event",
        "0.8.7, early-event,        listen,   other,             true,     29, ''",
        "0.8.7, unannounced-expiry, listen,   other,             false,    29, ''",
    })
    void attributesOnlyViolationsWithTheMechanismOfABug(
            String jetcd, String anomaly, String f, String detail, String value, long faultSecond, String expected) {
        Operation call = new Operation(0, nanos(30), 0, Operation.Type.INVOKE, f, null, null, null);
        Object fact = value.matches("true|false") ? Boolean.valueOf(value) : value;
        Evidence evidence = new Evidence(
                Anomaly.of(anomaly), "", "", List.of(call), Map.of(detail, fact, "failing", call.index()), null);
        List<String> nodes = List.of("n1");
        RunInfo info = new RunInfo(
                "application",
                "etcd",
                "local",
                nodes,
                1,
                1,
                Instant.EPOCH,
                null,
                null,
                List.of(),
                Map.of(),
                Map.of("jetcd", jetcd));
        FaultPeriod fault = new FaultPeriod(
                1,
                "pause",
                "",
                "",
                new FaultPeriod.Reach(nodes, nodes, List.of()),
                new FaultPeriod.Timing(null, nanos(faultSecond), nanos(faultSecond + 1), null, 0),
                new FaultPeriod.MeasuredEffect(true, "", Map.of()),
                "");
        RunRecord run = new RunRecord(info, History.of(List.of(call)), List.of(fault), null, List.of(), List.of());

        assertThat(RecognitionFixture.bugOf(run, evidence)).isEqualTo(expected);
    }

    private static long nanos(long seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }
}
