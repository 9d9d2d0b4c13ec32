package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.core.internal.recognition.ApplicableBugs;
import io.schism.core.internal.recognition.Excerpt;
import io.schism.core.internal.recognition.Recognition;
import io.schism.core.spi.verdict.Baseline;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the recognition of runs whose record holds only an excerpt of the history. */
class LongRunRecognitionTest extends RecognitionFixture {

    LongRunRecognitionTest() {
        excerpt = true;
    }

    @Test
    void readsTheKeepAlivesFromBeforeTheExcerpt() {
        fault("pause", "");
        expiredLease("a", 12, 6, 23.1);
        expiredLease("b", 12, 6, 23.1);
        renew("b", 16.9, 16.9, 6, 0);
        fill(21);

        assertThat(failures("etcd", ETCD))
                .containsExactly("1 lease-expired-early etcd-leases-after-pause", "1 lease-expired-early");
    }

    @Test
    @Tag("slow")
    void checksTheArchiveAgainForViolationsThatWereOnlyCounted() {
        pauseAndExpireMoreLeasesThanAReportLists();
        fill(5);
        List<Long> reads = new ArrayList<>();
        storage = archive -> (from, to, sink) -> {
            reads.add(from);
            archive.read(from, to, sink);
        };

        assertThat(failures("etcd", ETCD)).containsExactly("12 lease-expired-early etcd-leases-after-pause");
        assertThat(reads).as("one read serves the recheck and every window").containsExactly(0L);
    }

    @Test
    @Tag("slow")
    void doesNotConfirmWhatItCannotReadAgain() {
        pauseAndExpireMoreLeasesThanAReportLists();
        fill(5);
        storage = archive -> (from, to, sink) -> archive.read(Math.max(from, 10), to, sink);

        assertThat(reason("etcd", ETCD)).endsWith("lease-expired-early (counted, but not examined)");
        assertThat(verdict("etcd", ETCD, shippedBaseline()).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(verdict("etcd", ETCD, shippedBaseline()).reason()).contains("4 violations could not be compared");
        assertThat(verdict("etcd", ETCD, Baseline.EMPTY).verdict()).isEqualTo(Verdict.INVALID);

        storage = archive -> archive;
        assertThat(Judge.doubt(verdict("etcd", ETCD, shippedBaseline()).findings(), false))
                .isEmpty();
    }

    @Test
    void readsAnotherWindowForADistantViolation() {
        fault("pause", "");
        expiredLease("a", 10, 2, 22.5);
        fill(25);
        fault("partition", "", "n2", 37, 42);
        roles.addAll(List.of(
                role("n1", 27, Role.FOLLOWER, 4),
                role("n2", 27, Role.LEADER, 4),
                role("n1", 39, Role.LEADER, 5),
                role("n2", 42.1, Role.FOLLOWER, 5)));
        expiredLease("b", 36, 2, 42.5);

        assertThat(failures("etcd", ETCD))
                .containsExactly(
                        "1 lease-expired-early etcd-leases-after-pause",
                        "1 lease-expired-early etcd-leases-after-partition");
    }

    @Test
    void neverConfirmsALinearizabilityViolation() {
        staleRead("a", 2);
        staleRead("b", 2);
        readRepeatedly(30, Excerpt.MARGIN, "read", null, null);
        operations.replaceAll(each -> each.key() == null ? each.withKeyAndValue("c", null) : each);

        assertThat(failures("ratis", RATIS)).containsExactly("1 nonlinearizable/stale-leader", "1 nonlinearizable");
    }

    @Test
    void examinesEvidenceWithoutOperations() {
        expiredLease("a", 10, 2, 22.5);
        Evidence bare = new Evidence(Anomaly.of("diverged"), "", "", List.of(), Map.of(), null);
        CheckResult result =
                CheckResult.invalid("replicas", "", Map.of("anomalies", Map.of("diverged", 1L)), List.of(bare));
        RunRecord run = record("etcd", ETCD)
                .with(CheckResult.compose("run", List.of(result)), List.of())
                .withHistory(History.of(List.of()));
        ApplicableBugs bugs = bugsOf(run.info());

        assertThat(Recognition.classify(run, HistoryArchive.of(history()), bugs, List.of(), budget)
                        .attribution()
                        .failures())
                .map(failure -> failure.withEvidence(null))
                .containsExactly(new Failure("replicas", Anomaly.of("diverged"), "", 1, ""));
    }

    private void fill(double second) {
        readRepeatedly(second, Excerpt.LEAD / 2, "read", null, false);
    }
}
